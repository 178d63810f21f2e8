module example.com/hawser-client

go 1.27
