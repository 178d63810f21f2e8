module hawser.test/newer-etcd

go 1.27

require go.etcd.io/etcd/server/v3 v3.7.5
