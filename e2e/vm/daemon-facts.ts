/** What a daemon's process and its host look like, as far as that may change what the daemon does. */

export type DaemonFacts = ReadonlyMap<string, string>;

/** A script for bash, as root on the host. It prints one fact of the running swarmd on each line, as NAME=VALUE. */
export const PRINT_FACTS = String.raw`
pid=$(ss -Hxlp src /run/swarm/swarm.sock | grep -oP 'pid=\K\d+')
cd /proc/$pid
echo "flags=$(tr '\0' '\n' <cmdline | sed -e 1d -e 's|.*/node/main\.js$|MAIN|' | paste -sd ' ')"
echo "Node.js=$(./exe --version | cut -d . -f 1)"
echo "working folder=$(readlink cwd)"
echo "OOM score=$(cat oom_score_adj)"
echo "nice value=$(sed 's/.*) //' stat | cut -d ' ' -f 17)"
for fd in 0 1 2; do echo "file descriptor $fd=$(stat -L -c %F fd/$fd)"; done
tr '\0' '\n' <environ | sed -E -e 's/^(INVOCATION_ID|JOURNAL_STREAM|SYSTEMD_EXEC_PID)=.*/\1=its own/' -e 's/^/variable /'
sed -nE 's/^(Umask|Uid|Gid|CapEff|CapBnd|NoNewPrivs|Seccomp):\s+/status \1=/p' status
sed -nE 's/^Max (\S+( \S+)*) {2,}(\S+) +(\S+).*/limit of \1=\3 \4/p' limits

for folder in / /run /tmp /dev/shm /proc /sys /var/lib/swarm; do
  read -r type propagation options < <(findmnt -nf -d backward -o FSTYPE,PROPAGATION,VFS-OPTIONS -T $folder)
  echo "file system of $folder=$type"
  echo "propagation of $folder=$propagation"
  echo "mount flags of $folder=$(tr , '\n' <<<"$options" | grep -xE 'ro|nosuid|nodev|noexec|nosymfollow' | paste -sd ,)"
done

echo "cgroup file system=$(stat -f -c %T /sys/fs/cgroup)"
echo "cgroup=$(cut -d : -f 3 cgroup | sort -u | paste -sd ' ')"
echo "security modules=$(cat /sys/kernel/security/lsm 2>/dev/null)"
echo "security label=$(tr -d '\0' 2>/dev/null <attr/current)"
echo "first process=$(cat /proc/1/comm)"
docker info --format 'engine version={{.ServerVersion}}
engine storage driver={{.Driver}}
engine logging driver={{.LoggingDriver}}
engine live restore={{.LiveRestoreEnabled}}
engine cgroup driver={{.CgroupDriver}}
engine security options={{.SecurityOptions}}'`;

export function parseFacts(output: string): DaemonFacts {
  const pairs = [...output.matchAll(/^([^=\n]+)=(.*)$/gm)];
  return new Map(pairs.map(([, name = '', value = '']) => [name, value.trim()]));
}
