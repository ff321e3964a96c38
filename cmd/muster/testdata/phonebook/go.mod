module example.com/phonebook/v2

go 1.24
