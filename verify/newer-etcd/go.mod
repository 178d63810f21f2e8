module hawser.test/newer-etcd

go 1.26.0

require go.etcd.io/etcd/server/v3 v3.6.17
