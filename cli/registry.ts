/**
 * The top level of the commands, with the description that help lists for each. A verb is a command, such as `ls`, and a
 * noun is a group of commands, such as `service`. The verbs of the nouns are in `verbs/`. The rest of a command is loaded
 * only when it is called.
 */
import { markRare, verb, type CommandNoun, type CommandVerb } from './verb.js';
import {
  accessVerbs,
  alertVerbs,
  apiVerbs,
  contextVerbs,
  managerVerbs,
  nodeVerbs,
  ui,
} from './verbs/administration.js';
import { dnsVerbs, networkVerbs, routeVerbs } from './verbs/networking.js';
import { backupTarget, volumeVerbs } from './verbs/storage.js';
import {
  createSecretOrConfigVerbs,
  imageVerbs,
  migrateVerbs,
  serviceVerbs,
  stackEnv,
  stackVerbs,
  taskVerbs,
} from './verbs/workloads.js';

export const swarmVerbs: readonly CommandVerb[] = [
  markRare(verb('ca', 'Display and rotate the root CA', () => import('./commands/swarm/ca.js'))),
  verb(
    'check',
    'Check whether a host can be a node, and reaches the others',
    () => import('./commands/swarm/check.js'),
  ),
  verb('init', 'Create a swarm, with one host as its first manager', () => import('./commands/swarm/init.js')),
  verb('join', 'Join a swarm by hand ("node add" does it for you)', () => import('./commands/swarm/join.js')),
  verb('join-token', 'Manage join tokens', () => import('./commands/swarm/join-token.js')),
  verb('leave', 'Leave the swarm', () => import('./commands/swarm/leave.js')),
  markRare(verb('unlock', 'Unlock swarm', () => import('./commands/swarm/unlock.js'))),
  markRare(verb('unlock-key', 'Manage the unlock key', () => import('./commands/swarm/unlock-key.js'))),
  verb('update', 'Change the settings of the swarm', () => import('./commands/swarm/update.js')),
  verb('upgrade', 'Do a rolling upgrade of all nodes', () => import('./commands/swarm/upgrade.js')),
  markRare(
    verb('start-daemon', 'Start swarmd on this host, if none runs', () => import('./commands/swarm/start-daemon.js')),
  ),
  markRare(
    verb(
      'restart-daemon',
      'Restart swarmd on this host, with the installed version',
      () => import('./commands/swarm/restart-daemon.js'),
    ),
  ),
  markRare(
    verb(
      'attach',
      'Attach local standard input, output, and error streams to a running task',
      () => import('./commands/container/attach.js'),
    ),
  ),
  verb(
    'cp',
    'Copy files/folders between a task on any node and the local filesystem',
    () => import('./commands/container/cp.js'),
  ),
  markRare(
    verb(
      'events',
      'Stream Docker\'s events, for scripts (else use "timeline")',
      () => import('./commands/swarm/events.js'),
    ),
  ),
  verb('exec', 'Execute a command in a running task on any node', () => import('./commands/container/exec.js')),
  verb('logs', 'Fetch the logs of a service or task', () => import('./commands/service/logs.js')),
  verb(
    'port-forward',
    'Forward ports of this host to a task on any node',
    () => import('./commands/container/port-forward.js'),
  ),
  verb(
    'run',
    'Run a command in a one-off task with the settings of a service',
    () => import('./commands/container/run.js'),
  ),
  verb(
    'stats',
    'Display the resource usage of tasks on all nodes, live or as a history',
    () => import('./commands/container/stats.js'),
  ),
  verb('status', 'Show the health of the swarm, and how to fix problems', () => import('./commands/swarm/status.js')),
  verb('timeline', 'Show the event history and audit log', () => import('./commands/swarm/timeline.js')),
  verb('top', 'Display the running processes of a task on any node', () => import('./commands/container/top.js')),
  {
    name: 'completion',
    description: 'Print a script that completes commands and names in your shell',
    load: async () => (await import('./commands/completion.js')).addCompletion({ swarmVerbs, nouns }),
  },
  verb('info', 'Display the state of this node', () => import('./commands/swarm/info.js')),
  verb('report', 'Print diagnostics for a bug report, without secrets', () => import('./commands/swarm/report.js')),
  verb('version', 'Show the versions of this command and of swarmd', () => import('./commands/swarm/version.js')),
];

export const nouns: readonly CommandNoun[] = [
  ui,
  { name: 'node', description: 'Add, list, drain and remove nodes', verbs: nodeVerbs },
  { name: 'service', description: 'Inspect, scale and change single services', verbs: serviceVerbs },
  {
    name: 'stack',
    description: 'Deploy Docker Compose files, roll back, back up and restore',
    verbs: stackVerbs,
    nouns: [stackEnv],
  },
  { name: 'route', description: 'Manage the routes of the built-in reverse proxy', verbs: routeVerbs },
  { name: 'dns', description: 'Manage the DNS records of routes, with failover', verbs: dnsVerbs },
  { name: 'network', description: 'Manage networks', verbs: networkVerbs },
  { name: 'secret', description: 'Manage secrets', verbs: createSecretOrConfigVerbs('secret') },
  { name: 'config', description: 'Manage configs', verbs: createSecretOrConfigVerbs('config') },
  { name: 'task', description: 'Inspect tasks, and explain why they wait', verbs: taskVerbs },
  { name: 'image', description: 'Manage images on all nodes', verbs: imageVerbs },
  {
    name: 'volume',
    description: 'List, back up, restore and move volumes',
    verbs: volumeVerbs,
  },
  backupTarget,
  {
    name: 'manager',
    description: "Back up and restore the managers' state, without the data in volumes",
    verbs: managerVerbs,
  },
  { name: 'alert', description: 'Manage alert channels and silences', verbs: alertVerbs },
  { name: 'access', description: 'Manage role-based access control (RBAC)', verbs: accessVerbs },
  markRare({ name: 'api', description: 'Revoke all client certificates at once', verbs: apiVerbs }),
  { name: 'context', description: 'Manage named connections to swarms', verbs: contextVerbs },
  { name: 'migrate', description: 'Move from a Docker Swarm', verbs: migrateVerbs },
];
