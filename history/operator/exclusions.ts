/** The commands, keys and backup methods that no seed draws. A test holds these lists against the product's tables. */

/** They change nothing in a swarm. So do all commands that end in one of `READ_ONLY_VERBS`. */
export const READ_ONLY_COMMANDS = [
  ...['check', 'completion', 'events', 'info', 'report', 'stats', 'timeline', 'top', 'version', 'port-forward', 'ui'],
  ...['alert silences', 'migrate save', 'network verify', 'route ca', 'task why', 'backup-target check'],
  ...['stack config', 'stack diff', 'stack export', 'stack plan', 'stack services'],
];
export const READ_ONLY_VERBS = ['ls', 'ps', 'inspect', 'logs', 'history'];

/** By their reasons. The name of a group stands for all its commands. */
export const EXCLUSIONS: Readonly<Record<string, readonly string[]>> = {
  'They change who may do what, and no task or data': ['access', 'api', 'context'],
  'They only allow mounts. Commits have the role admin for the options of volumes, and simulated hosts have no links': [
    ...['stack share', 'stack unshare'],
  ],
  'They need a service outside the swarm, and change no task or data': ['alert', 'dns'],
  'The simulator has no certificates, and does not encrypt what managers store': ['ca', 'unlock', 'unlock-key'],
  'It changes no task or data. The simulator has its own test of the loss of the only manager': [
    'manager recovery-key',
  ],
  'They need SSH or systemd. The faults restart daemons': [...['node add', 'start-daemon', 'restart-daemon']],
  'They give a person the files of a task, so a loss would not be due to the swarm': [
    ...['attach', 'cp', 'exec', 'run', 'volume cp', 'volume extract'],
  ],
  'They delete logs or backups on request, which no visitor sees': [
    ...['node clear-logs', 'stack backups', 'volume backups'],
  ],
  'Every host has all images from the start': ['image'],
  'Each swarm gets one target when it is founded': ['backup-target'],
  'The projects have no canaries or networks of their own': ['service promote', 'stack promote', 'network'],
  'The projects declare their secret in the file, and a config takes the same path': ['secret', 'config'],
  'The test is about the default settings of a swarm, and projects choose `x-on-loss` themselves': ['update'],
  'It needs a Docker Swarm': ['migrate load'],
  'Only the leader runs it, for each push that is drawn': ['stack deploy-commit'],
};

/** The `x-` keys of stack files and the backup methods that no project has, by their reasons. */
export const FEATURE_EXCLUSIONS: Readonly<Record<string, readonly string[]>> = {
  'They change who is told or allowed what, and no task or data': ['x-alerts', 'x-exec', 'x-keep-logs', 'x-last-lines'],
  'It only does for each upgrade what "stack deploy --rehearse" does, which is drawn': ['x-rehearse'],
  'Simulated tasks use no processor time, and the checker would not know how many must run': ['x-autoscale'],
  'The model of the proxy has no weights and no sessions': ['x-canary', 'x-sticky'],
  'They waive a guard for data that visitors write to, so a loss would not be due to the swarm': [
    ...['x-cache-volumes', 'x-converts-data', 'x-folders-on-loss', 'x-multi-writer'],
  ],
  'The app has no schema that a release would have to migrate': ['x-pre-deploy'],
  'It only starts by itself what "service rebalance" does, which is drawn': ['x-rebalance'],
  'The swarm finds out by itself that the shared folder is shared': ['x-shared-paths'],
  "It is Docker's key for CSI volumes, which the product does not have": ['x-cluster-spec'],
  'It gives a project folder the keys of a volume, which are drawn on volumes': ['x-folder'],
};
