/** Rewrites the `swarm` commands quoted in messages as `docker` commands, for users of the Docker API. */

/** Flags of our `service create` and `service update` that Docker's commands lack, separated by spaces. */
const EXTRA_SERVICE_FLAGS =
  'accept accept-empty-data accept-older-data annotation auto-update autoscale canary cgroup-parent cgroupns device device-cgroup-rule domainname gpus ipc keep-logs on-loss pid privileged pull quorum rebalance runtime schedule security-opt shared-volume shm-size sticky storage-opt userns';
/** Flags of our `init` and `join` that Docker's commands lack. */
const EXTRA_HOST_FLAGS =
  'allow api api-name engine host metrics no-service state-dir ui ui-cert ui-key ui-name ui-proxy yes';
/** The commands that Docker has too, each with those of our flags that Docker lacks. */
const SHARED_COMMANDS: Readonly<Record<string, string>> = {
  ca: '',
  init: `${EXTRA_HOST_FLAGS} default-backups down-after encryption ipv6 keep-logs keep-logs-size on-loss`,
  join: EXTRA_HOST_FLAGS,
  'join-token': '',
  leave: '',
  unlock: '',
  'unlock-key': '',
  update:
    'alert-delay default-addr-pool default-addr-pool-mask-length default-backups down-after encryption exec keep-logs keep-logs-size last-lines on-loss renew-images',
  'node demote': 'detach force',
  'node inspect': '',
  'node ls': '',
  'node promote': 'detach',
  'node ps': '',
  'node rm': 'yes',
  'node update': 'detach deadline down-after force move-volumes wait',
  'service create': `${EXTRA_SERVICE_FLAGS} depends-on timeout`,
  'service inspect': 'show-passwords',
  'service logs': 'force format grep ignore-case purge requests until yes',
  'service ls': '',
  'service ps': '',
  'service rm': '',
  'service rollback': 'accept accept-empty-data accept-older-data no-backup to',
  'service scale': 'accept accept-empty-data accept-older-data',
  'service update': `${EXTRA_SERVICE_FLAGS} depends-on-add depends-on-rm timeout ignore-quorum no-backup`,
  'stack config': 'env-file format profile',
  'stack deploy':
    'accept accept-empty-data accept-older-data build convert-folders dry-run editable env-file format message no-backup profile pull rehearse rollback-on-failure rollback-within set-env show-passwords timeout verbose yes',
  'stack ls': '',
  'stack ps': '',
  'stack rm': 'purge volumes yes',
  'stack services': '',
  ...Object.fromEntries(['secret', 'config'].flatMap((noun) => listSubcommands(noun, 'create inspect ls rm'))),
  ...Object.fromEntries(listSubcommands('network', 'connect create disconnect inspect ls')),
  'network prune': 'yes',
  'network rm': 'yes',
};

function listSubcommands(noun: string, names: string): [command: string, options: string][] {
  return names.split(' ').map((name) => [`${noun} ${name}`, '']);
}

/** Whether Docker has this command and all flags that it uses. `command` is given without the leading "swarm". */
function existsInDocker(command: string): boolean {
  const [first = '', second = ''] = command.split(' ');
  const missingFlags = SHARED_COMMANDS[first] ?? SHARED_COMMANDS[`${first} ${second}`];
  if (missingFlags === undefined) return false;
  const options = [...command.matchAll(/ --([\w-]+)/g)].map(([, name]) => name);
  return !options.some((name) => name !== undefined && missingFlags.split(' ').includes(name));
}

/** Replaces "swarm" by "docker" in quoted commands. Commands that Docker lacks stay as they are. */
export const rewriteCommandsForDocker = (message: string): string =>
  message.replace(/(["`])swarm ([^"`]+)\1/g, (quoted, quote: string, command: string) => {
    if (!existsInDocker(command)) return quoted;
    const firstWord = /^[\w-]+/.exec(command)?.[0] ?? '';
    return `${quote}docker ${firstWord in SHARED_COMMANDS ? 'swarm ' : ''}${command}${quote}`;
  });
