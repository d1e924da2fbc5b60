# Scripts that read and write keys, leases and users. Each line is a step of its own; see run.sh.
member 0 --bcrypt-cost 4; ready
for key in pods/a/web pods/a/db pods/b/web events/a/1 secrets/a/tls; do etcdctl put "/registry/$key" "value of $key"; done
etcdctl get / --prefix --keys-only | grep -v '^$' | cut -d/ -f3 | sort | uniq -c | sort -rn
etcdctl get "" --from-key --keys-only | sed '/^$/d' | wc -l
etcdctl get '' --prefix=true --count-only --write-out=fields | awk '/Count/ {print $3}'
etcdctl get /registry --prefix --limit=1 -w json | jq '.count, .more'
etcdctl get /registry --prefix --keys-only --sort-by=MODIFY --order=DESCEND --limit 2
etcdctl get /registry/pods/ /registry/pods0 --consistency=s --print-value-only
etcdctl get --prefix /registry/pods -w json | jq -r '.kvs[] | [.key, .value | @base64d] | @tsv'
etcdctl get /registry/secrets/a/tls | od -c | head -2
etcdctl get /registry/pods --prefix --keys-only | grep . | while read -r key; do echo "$key $(etcdctl get "$key" --print-value-only | wc -c)"; done
etcdctl get /registry/events --prefix --keys-only | xargs -r -n1 etcdctl del
etcdctl get absent --print-value-only | wc -c
printf 'line 1\nline 2\n' >file; etcdctl put config <file; etcdctl get config --print-value-only
etcdctl put certificate -- '-----BEGIN X-----'; etcdctl get certificate
etcdctl put empty ''; etcdctl put blank </dev/null 2>&1; echo $?
etcdctl put json '{"a": [1, "ü"]}' --prev-kv; etcdctl get json --print-value-only | jq -c .a
printf '\0\377' | etcdctl put binary; etcdctl get binary --hex
head -c 300000 /dev/zero | tr '\0' '\n' | etcdctl put long; etcdctl get long 2>error | head -1; cat error
etcdctl del --prefix /registry/pods/b --prev-kv -w json | jq '.deleted, (.prev_kvs | length)'
etcdctl get /registry/pods/b/web --rev 4
etcdctl ls / 2>&1 | grep '^Error'; etcdctl set a b >/dev/null 2>&1; echo $?
etcdctl cluster-health >/dev/null 2>&1; echo $?
printf 'create("leader") = "0"\n\nput leader one\n\nget leader\n\n' >claim; etcdctl txn <claim; etcdctl txn --interactive=false <claim
etcdctl txn -w json <<<$'value("leader") = "one"\n\ndel leader\nput "next leader" "two words"\n\n' | jq .succeeded
lease=$(etcdctl lease grant 600 | awk '{print $2}'); etcdctl put --lease="$lease" service/a up
etcdctl lease timetolive "$lease" --keys | grep -o 'attached.*'
etcdctl lease keep-alive --once "$lease" | cut -d' ' -f3-
etcdctl lease list | tail -n +2 | xargs -n1 etcdctl lease revoke | cut -d' ' -f3
etcdctl lease timetolive "$lease" | cut -d' ' -f3-
etcdctl lease grant 600 -w json | jq -c keys
etcdctl lock nightly-job -- sh -c 'echo "${ETCD_LOCK_KEY%/*}"; exit 3' 2>&1; echo $?
etcdctl lock --ttl=60 nightly-job echo again
etcdctl watch --prefix /registry/pods --rev=1 >events & retry grep -c DELETE events; kill $!; head -3 events
etcdctl watch config --rev 1 -- sh -c 'echo "$ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY" >>seen' >/dev/null & retry grep . seen; kill $!
etcdctl make-mirror --prefix /registry/ --dest-prefix /copy/ :2379 & retry sh -c 'etcdctl get /copy/secrets/a/tls | grep value'; kill $!
echo first | etcdctl user add root --interactive=false
etcdctl user add app --new-user-password 'p:a,s s'; etcdctl user add reader:secret; etcdctl user add by-name --no-password
etcdctl role add app; etcdctl role grant-permission app --prefix=true readwrite /app/; etcdctl role grant-permission app read a z
etcdctl user grant-role app app; etcdctl user grant-role root root; etcdctl auth enable
etcdctl auth status --user root:first | grep -i status
etcdctl --user 'app:p:a,s s' put /app/a 1; etcdctl --user app --password 'p:a,s s' put /other 1 2>&1 | tail -1
ETCDCTL_USER=root ETCDCTL_PASSWORD=first etcdctl user list | xargs
etcdctl --user reader:secret endpoint health 2>&1 | grep -o 'is [a-z]*healthy'
etcdctl --user root:wrong endpoint health 2>&1 | tail -1
export ETCDCTL_USER=root:first; etcdctl user get app --detail; etcdctl role get app -w json | jq -c .perm
etcdctl user add app:again 2>&1 | tail -1
echo second | etcdctl user passwd root --interactive=false; ETCDCTL_USER=root:second etcdctl auth disable
etcdctl get /app/a
