package nacos

import (
	"regexp"

	"muster/registries"
)

// images returns the images of Nacos. The releases differ in the files that their start script names.
func images() []registries.Image {
	const (
		custom = " --spring.config.name=application,custom"
		// A later folder overrides an earlier one.
		customWins  = "--spring.config.location=./,./config/,/home/nacos/conf/,/home/nacos/init.d/" + custom
		customFirst = "--spring.config.location=/home/nacos/init.d/,/home/nacos/conf/,./,./config/" + custom
		customLoses = "--spring.config.additional-location=/home/nacos/init.d/,/home/nacos/conf/" + custom
		noCustom    = "--spring.config.additional-location=/home/nacos/conf/ --spring.config.name=application"
	)
	repository := regexp.MustCompile(`^((nacos-registry\.cn-hangzhou\.cr\.aliyuncs\.com/)?nacos/)?nacos-server$`)
	script := regexp.MustCompile(`(^|/)docker-startup\.sh$`)
	image := func(since, before, files string) registries.Image {
		return registries.Image{
			Repository: repository, Since: since, Before: before, Source: "github.com/nacos-group/nacos-docker, build",
			Entrypoint: "bin/docker-startup.sh", Folder: "/home/nacos",
			Scripts: []registries.Script{
				{Program: script, Runs: "java $OPTIONS -jar /home/nacos/target/nacos-server.jar $ARGUMENTS " + files},
			},
			Options: []string{"JAVA_OPT"}, Arguments: []string{"JAVA_OPT_EXT"},
			File: "/home/nacos/conf/application.properties", ShipsFile: true,
			Defaults: map[string]string{warmup: "true"},
		}
	}
	return []registries.Image{
		image("2.1.1", "", noCustom),
		image("2", "2.1.1", customLoses),
		image("1.4.5", "2", noCustom),
		image("1.4.1", "1.4.5", customLoses),
		image("1.4.0", "1.4.1", customFirst),
		image("", "1.4.0", customWins),
		{Options: []string{"JAVA_OPTS", "JVM_OPTS"}},
	}
}
