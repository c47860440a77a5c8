# Functions for the probes of projects. $STEP is the name of the current step.

# Arguments: a host, and a page instead of `name`. The option -T would crash the static wget.
fetch() { timeout 20 wget -qO- "http://$1/${2:-name}" 2>&1; }

# Prints a page of another container, or why there is none.
ask() {
  answer=$(fetch "$@") && echo "$answer" && return
  case $answer in
    *'bad address'*) echo 'no address' ;;
    *"can't connect"*) echo 'no connection' ;;
    *) echo "probe failed: $answer" ;;
  esac
}

# Prints a page of a host that must answer. A new task's names take a moment to reach the other nodes. It gives up after
# a minute, so that a fault is a line of the report, and does not end the run.
reach() {
  end=$(($(date +%s) + 60))
  until answer=$(fetch "$@"); do
    [ "$(date +%s)" -lt $end ] || { echo "probe failed: $answer" && return; }
    sleep 0.5
  done
  echo "$answer"
}

# Prints the IPv4 addresses of a name.
resolve() { nslookup -type=a "$1" 2>/dev/null | awk '/^Name:/ { named = 1 } named && /^Address/ { print $2 }'; }

is_own() { if ip -o -4 address | grep -qF " $1/"; then echo 'own address'; else echo 'other address'; fi; }

# Prints whether a folder still has the file that the previous step wrote there.
recall() {
  if [ -e "$1/step" ]; then echo kept; else echo empty; fi
  echo "$STEP" >"$1/step"
}

is_writable() { if (: >>"$1") 2>/dev/null; then echo writable; else echo read-only; fi; }

# Prints a line of PID 1's status, such as `Uid`.
status() { sed -n "s/^$1:\s*//p" /proc/1/status; }

# Prints the type and the options of a mount, without those that depend on the host's disk.
mounted() {
  awk -v path="$1" '$2 == path { print $3 == "tmpfs" ? $3 " " $4 : substr($4, 1, 2) }' /proc/mounts
}

# Prints a limit of the container's control group. Arguments: the file in version 2, and in version 1.
cgroup() { cat "/sys/fs/cgroup/$1" 2>/dev/null || cat "/sys/fs/cgroup/$2"; }
