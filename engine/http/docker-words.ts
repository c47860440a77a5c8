/** Rewrites the `swarm` commands quoted in messages as `docker` commands, for users of the Docker API. */

/** Our flags that Docker's command of the same name lacks, separated by spaces. */
const ofServices =
  'accept-older-data annotation auto-update autoscale canary cgroup-parent cgroupns device device-cgroup-rule domainname gpus ipc keep-logs on-loss pid privileged pull quorum rebalance runtime schedule security-opt shared-volume shm-size sticky storage-opt userns';
const ofHosts = 'allow api api-name engine host metrics no-service state-dir ui ui-cert ui-key ui-name ui-proxy yes';
/** The commands that Docker has too, each with those of our flags that Docker lacks. */
const shared: Readonly<Record<string, string>> = {
  ca: '',
  init: `${ofHosts} defaults encryption ipv6 keep-logs keep-logs-size on-loss`,
  join: ofHosts,
  'join-token': '',
  leave: '',
  unlock: '',
  'unlock-key': '',
  update:
    'alert-delay default-addr-pool default-addr-pool-mask-length defaults encryption exec keep-logs keep-logs-size last-lines on-loss',
  'node demote': 'detach force',
  'node inspect': '',
  'node ls': '',
  'node promote': 'detach',
  'node ps': '',
  'node rm': '',
  'node update': 'detach deadline down-after force move-volumes wait',
  'service create': `${ofServices} depends-on timeout`,
  'service inspect': 'show-passwords',
  'service logs': 'force format grep ignore-case purge requests until yes',
  'service ls': '',
  'service ps': '',
  'service rm': '',
  'service rollback': 'accept-older-data to',
  'service scale': '',
  'service update': `${ofServices} depends-on-add depends-on-rm timeout ignore-quorum`,
  'stack config': 'env-file format profile',
  'stack deploy':
    'accept-older-data build convert-folders dry-run editable env-file format message profile rollback-on-failure rollback-within set-env show-passwords timeout verbose',
  'stack ls': '',
  'stack ps': '',
  'stack rm': 'purge volumes yes',
  'stack services': '',
  ...Object.fromEntries(['secret', 'config'].flatMap((noun) => verbs(noun, 'create inspect ls rm'))),
  ...Object.fromEntries(verbs('network', 'connect create disconnect inspect ls')),
  'network prune': 'yes',
  'network rm': 'yes',
};

function verbs(noun: string, names: string): [command: string, options: string][] {
  return names.split(' ').map((name) => [`${noun} ${name}`, '']);
}

/** Whether Docker has this command and all flags that it uses. `command` is given without the leading "swarm". */
function isDockers(command: string): boolean {
  const [first = '', second = ''] = command.split(' ');
  const lacking = shared[first] ?? shared[`${first} ${second}`];
  if (lacking === undefined) return false;
  const options = [...command.matchAll(/ --([\w-]+)/g)].map(([, name]) => name);
  return !options.some((name) => name !== undefined && lacking.split(' ').includes(name));
}

/** Replaces "swarm" by "docker" in quoted commands. Commands that Docker lacks stay as they are. */
export const inDocker = (message: string): string =>
  message.replace(/(["`])swarm ([^"`]+)\1/g, (quoted, quote: string, command: string) => {
    if (!isDockers(command)) return quoted;
    const isOfSwarm = /^[\w-]+/.exec(command)?.[0] ?? '';
    return `${quote}docker ${isOfSwarm in shared ? 'swarm ' : ''}${command}${quote}`;
  });
