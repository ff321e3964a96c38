#!/bin/sh
# add.sh RELEASE CHECKOUT writes RELEASE.zip: two runs and their baseline, by build/muster of that release's checkout.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cd "$2"
cp "$here/stored.json" .
rm -rf passed failed archive
build/muster simulate stored.json --seed 1 --out passed
build/muster simulate stored.json --seed 2 --out failed --defect distro/skipSync || test $? = 1
mkdir -p archive/runs
for name in passed failed; do
	mv "$name"/stored-* "archive/runs/$name"
	rm -rf "archive/runs/$name/plots" "archive/runs/$name/report.html"
done
cd archive
../build/muster compare --write baseline.json runs
rm -f "$here/$1.zip"
zip -q -r -9 -X "$here/$1.zip" baseline.json runs
