#!/bin/sh
# add.sh RELEASE CHECKOUT writes RELEASE.zip: two runs, their baseline and a failed family, by build/muster of that
# release's checkout.
set -eu
here=$(cd "$(dirname "$0")" && pwd)
cd "$2"
cp "$here/stored.json" .
rm -rf passed failed family archive
build/muster simulate stored.json --seed 1 --out passed
build/muster simulate stored.json --seed 2 --out failed --defect distro/skipSync || test $? = 1
build/muster simulate every-place --out family --defect storage/dropsLastEntry || test $? = 1
mkdir -p archive/runs
mv family/every-place-* archive/family
for name in passed failed; do
	mv "$name"/stored-* "archive/runs/$name"
done
find archive -name plots -prune -exec rm -r {} + -o -name report.html -exec rm {} +
cd archive
../build/muster compare --write baseline.json runs
rm -f "$here/$1.zip"
zip -q -r -9 -X "$here/$1.zip" baseline.json runs family
