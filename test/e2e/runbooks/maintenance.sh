# A full database, and the jobs that prevent one. Each line is a step of its own; see run.sh.
member 0 --quota-backend-bytes=$((4 * 1024 * 1024)); ready
export ETCDCTL_API=3
while head -c 1000000 /dev/urandom | etcdctl put blob >/dev/null 2>error; do :; done; grep '^Error' error
etcdctl alarm list | awk '{print $1, $2}'
etcdctl alarm list -w json | jq -c '.alarms[].alarm'
etcdctl endpoint health 2>&1 | grep -o 'is unhealthy.*'
etcdctl endpoint status -w json | jq -r '.[0].Status.errors[]' | xargs
rev=$(etcdctl --endpoints=:2379 endpoint status --write-out="json" | grep -Eo '"revision":[0-9]*' | grep -Eo '[0-9].*'); ((rev > 2))
etcdctl del blob
etcdctl compact --physical=true $((rev + 1)) | tr -d 0-9
etcdctl --command-timeout=90s defrag | cut -d. -f1-4
# Go's protobuf library separates fields by one space or two, depending on the build.
etcdctl alarm disarm | xargs
etcdctl put recovered yes
test -z "$(etcdctl alarm list)"
etcdctl compaction "$rev" 2>&1 | grep -c '^Error: .*has been compacted'
etcdctl compact "" 2>&1; echo $?
etcdctl compact $unset 2>&1; echo $?
rev=$(etcdctl get anything -w fields | grep '"Revision"' | cut -d: -f2 | xargs); etcdctl compact "$rev" | tr -d 0-9
etcdctl endpoint status -w fields | awk -F' : ' '{print $1}' | paste -sd' '
etcdctl endpoint status -w json | jq -c '.[0].Status | keys'
etcdctl endpoint status -w json | jq '.[] | .Status.dbSize >= .Status.dbSizeInUse and .Status.dbSize < 1000000'
etcdctl endpoint status | awk -F', ' '{print NF, $1, $2, $3, $4, $8, $9, $10}'
etcdctl endpoint status -w table | sed -n 2p | tr -s ' '
etcdctl -w=json endpoint health | jq -c 'map({endpoint, health})'
etcdctl endpoint health | awk '{print $3}' | tr -d :
etcdctl endpoint hashkv -w json | jq -c '.[0].HashKV | keys'
ETCDCTL_ENDPOINTS=http://localhost:2379/ ETCDCTL_WRITE_OUT=json etcdctl member list | jq -r '.members[].name'
etcdctl --endpoints '"127.0.0.1:2379"' --endpoints localhost:2379 endpoint health | cut -d' ' -f1 | sort
etcdctl --endpoints='[127.0.0.1]:2379, localhost:2379' --insecure-transport=true --keepalive-time 30s get recovered
etcdctl version | awk '/version/ {print $1, $3}'
etcdutl version | head -1
etcd --version | awk '/^etcd Version/ {print $3}'

# Backups, and a restore.
etcdctl snapshot save nightly.db 2>save.log; jq -r .msg save.log | tail -1
etcdctl snapshot save missing/nightly.db 2>&1 | grep '^Error'
etcdctl --endpoints=:2379,localhost:2379 snapshot save two.db 2>&1 | tail -1
stat -c %a nightly.db; ls nightly*
etcdutl snapshot status nightly.db -w json | jq -c '[keys, .totalKey, .version]'
etcdutl --write-out=table snapshot status nightly.db | sed -n 2p | tr -s ' '
etcdutl snapshot status nightly.db | awk -F', ' '{print NF, $3}'
etcdutl snapshot status nightly.db -w fields | cut -d: -f1
etcdutl snapshot status absent.db 2>/dev/null; echo $?
gzip -c nightly.db >nightly.db.gz; gunzip -c nightly.db.gz >copy.db; ln -s copy.db latest.db; etcdutl snapshot status latest.db -w json | jq .totalKey
stop 0; etcdutl defrag --data-dir m0.etcd/
etcdutl hashkv m0.etcd/member/snap/db -w json | jq -c keys
etcdutl snapshot restore m0.etcd/member/snap/db --data-dir from-file 2>&1 | grep '^Error'
etcdutl snapshot restore m0.etcd/member/snap/db --data-dir from-file-2 --skip-hash-check=true; ls from-file-2/member
etcdutl snapshot restore latest.db --data-dir m0.etcd 2>&1 | grep '^Error'
mkdir empty; etcdutl --data-dir empty snapshot restore latest.db; ls empty/member/snap
etcdutl snapshot restore latest.db --data-dir=deep/er/data --wal-dir=deep/wal; ls deep/wal | grep -c 'wal$'
mv m0.etcd m0.old; etcdutl snapshot restore latest.db --name m0 --initial-cluster m0=http://127.0.0.1:2380 --initial-cluster-token second --initial-advertise-peer-urls http://127.0.0.1:2380 --bump-revision 1000000000 --mark-compacted
member 0; ready; etcdctl get recovered -w json | jq '.header.revision > 1000000000, .header.cluster_id, (.kvs[0].value | @base64d)'
etcdctl watch recovered --rev=2 2>&1 | grep -v '^{'

# TLS. The member makes its own certificate, which also serves as the CA.
member 1 --auto-tls --listen-client-urls https://127.0.0.1:12379 --advertise-client-urls https://127.0.0.1:12379; ready --endpoints https://:12379 --insecure-skip-tls-verify
pki=m1.etcd/fixtures/client; etcdctl --endpoints https://127.0.0.1:12379/ --cacert $pki/cert.pem --cert $pki/cert.pem --key $pki/key.pem put secure 1
ETCDCTL_CACERT=$pki/cert.pem ETCDCTL_ENDPOINTS=127.0.0.1:12379, etcdctl endpoint health --cluster | cut -d' ' -f1-3
etcdctl --endpoints :12379 --insecure-transport=false --insecure-skip-tls-verify snapshot save secure.db
ETCDCTL_CACERT=$pki/cert.pem etcdctl --cacert $pki/cert.pem get secure 2>&1 | grep -o 'conflicting environment variable'
etcdctl --cacert absent.pem get secure 2>&1 | tail -1
