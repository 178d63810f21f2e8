module example.com/hawser-client

go 1.27

require github.com/pebbe/zmq4 v1.4.0
