module example.com/service

go 1.26.0

require example.com/tea v1.0.0

replace example.com/tea => ./tea
