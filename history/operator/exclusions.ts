/** The commands of `swarm` that the operator never draws. A test holds this list against the table of commands. */

/** They change nothing in a swarm. So do all commands that end in one of `READ_ONLY_VERBS`. */
export const READ_ONLY_COMMANDS = [
  ...['check', 'completion', 'events', 'info', 'report', 'stats', 'timeline', 'top', 'version', 'port-forward', 'ui'],
  ...['alert silences', 'migrate save', 'network verify', 'route ca', 'task why', 'backup-target check'],
  ...['stack config', 'stack diff', 'stack plan', 'stack services'],
];
export const READ_ONLY_VERBS = ['ls', 'ps', 'inspect', 'logs', 'history'];

/** By their reasons. The name of a group stands for all its commands. */
export const EXCLUSIONS: Readonly<Record<string, readonly string[]>> = {
  'They change who may do what, and no task or data': ['access', 'api', 'context'],
  'They need a service outside the swarm, and change no task or data': ['alert', 'dns'],
  'The simulator has no certificates and seals nothing': ['ca', 'unlock', 'unlock-key'],
  'They need SSH or systemd, and other builds. The faults restart daemons': [
    ...['node add', 'upgrade', 'start-daemon', 'restart-daemon'],
  ],
  'They give a person the files of a task, so a loss would not be due to the swarm': [
    ...['attach', 'cp', 'exec', 'run', 'volume cp'],
  ],
  'It sets older defaults, under which a warning stands for consent, or settings of other parts': ['update'],
  'They delete logs or backups on request, which no visitor sees': [
    ...['node clear-logs', 'stack backups', 'volume backups'],
  ],
  'Every host has all images from the start': ['image'],
  'Each swarm gets one target when it is founded': ['backup-target'],
  'The projects have no canaries, variables, secrets, configs or networks of their own': [
    ...['service promote', 'stack promote', 'stack env', 'secret', 'config', 'network'],
  ],
  'It needs a Docker Swarm': ['migrate load'],
};
