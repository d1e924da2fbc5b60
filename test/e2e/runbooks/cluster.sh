# Changes to a cluster of three members. Each line is a step of its own; see run.sh.
cluster=m0=http://127.0.0.1:2380,m1=http://127.0.0.1:12380,m2=http://127.0.0.1:22380
for n in 0 1 2; do member $n --initial-cluster $cluster --election-timeout 5000; done; ready --endpoints :2379,:12379,:22379
etcdctl member list; etcdctl member list -w table
all=$(etcdctl member list | cut -d, -f5 | sed 's/ //g' | paste -sd,); echo "$all"
etcdctl member list --write-out=fields | awk '/ClientURL/ {printf "%s%s", comma, $3; comma = ","}' >quoted; etcdctl --endpoints="$(cat quoted)" endpoint health | cut -d' ' -f1-3 | sort
etcdctl --endpoints="$(etcdctl member list -w json | jq -r '.members[].clientURLs[]' | tr '\n' ,)" put written 1
etcdctl member list -w json --hex | jq -r '.members[] | "\(.ID) \(.name)"'
etcdctl endpoint --cluster health | grep -c 'is healthy'
etcdctl endpoint status --cluster | cut -d, -f9 | sort
etcdctl endpoint status --cluster -w json | jq '[.[].Status.leader] | unique | length'
retry sh -c 'etcdctl endpoint hashkv --cluster | cut -d, -f2- | uniq -c | grep "^ *3"'
id() { etcdctl member list | grep "$1" | cut -d, -f1; }; etcdctl --endpoints "$all" move-leader "$(id m1)" | awk '{print $NF}'
etcdctl endpoint status --cluster | awk -F', ' '$9 == "true" {print $1}'
etcdctl --endpoints :2379 move-leader "$(id m2)" 2>&1; echo $?
for url in $(etcdctl endpoint status --cluster | sort -t, -k9,9 -s | cut -d, -f1); do etcdctl --endpoints "$url" defrag | cut -d']' -f1; done
etcdctl defrag --cluster | grep -c Finished
stop 2; etcdctl --endpoints "$all" get written
etcdctl --endpoints :22379 --command-timeout 1s endpoint health -w json 2>/dev/null | jq -c 'map({health, error})'
retry etcdctl member remove "$(id m2)"; rm -r m2.etcd
retry etcdctl member add m2 --learner --peer-urls=http://127.0.0.1:22380 >added; grep '^ETCD_' added | cut -d= -f1
etcdctl member list | cut -d, -f2- | sort
eval "$(grep '^ETCD_INITIAL_CLUSTER' added)"; member 2 --initial-cluster "$ETCD_INITIAL_CLUSTER" --initial-cluster-state "$ETCD_INITIAL_CLUSTER_STATE" --election-timeout 5000
retry etcdctl member promote "$(id 22380)" | awk '{print $3}'
ready --endpoints :22379; etcdctl --endpoints :22379 get written
etcdctl member update "$(id m0)" --peer-urls=http://localhost:2380,http://127.0.0.1:2380
etcdctl member remove m2 2>&1; echo $?
etcdctl downgrade validate 3.6
