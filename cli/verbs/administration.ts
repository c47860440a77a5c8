/** The commands for nodes, managers and alerts, and for access to the swarm. */
import { markRare, verb, type CommandNoun, type CommandVerb } from '../verb.js';

export const nodeVerbs: readonly CommandVerb[] = [
  verb('add', 'Install swarm-ts on hosts by ssh, and make them nodes', () => import('../commands/node/add.js')),
  markRare(
    verb(
      'clear-logs',
      'Free disk space by emptying the logs of tasks on a node',
      () => import('../commands/node/clear-logs.js'),
    ),
  ),
  verb('inspect', 'Display detailed information on one or more nodes', () => import('../commands/node/inspect.js')),
  verb('ls', 'List nodes in the swarm', () => import('../commands/node/ls.js'), 'list'),
  verb(
    'ps',
    'List tasks running on one or more nodes, defaults to current node',
    () => import('../commands/node/ps.js'),
  ),
  verb('reboot', 'Do a rolling reboot of hosts', () => import('../commands/node/reboot.js')),
  verb('restore', 'Restore the data of lost nodes on other nodes', () => import('../commands/node/restore.js')),
  verb('rm', 'Remove one or more nodes from the swarm', () => import('../commands/node/rm.js'), 'remove'),
  verb('update', 'Update a node', () => import('../commands/node/update.js')),
  {
    name: 'promote',
    description: 'Promote one or more nodes to manager in the swarm',
    load: async () => (await import('../commands/node/role.js')).addNodePromote,
  },
  {
    name: 'demote',
    description: 'Demote one or more nodes from manager in the swarm',
    load: async () => (await import('../commands/node/role.js')).addNodeDemote,
  },
];

export const managerVerbs: readonly CommandVerb[] = [
  verb('backup', "Save the managers' state, without the data in volumes", () => import('../commands/swarm/backup.js')),
  verb(
    'restore',
    "Restore the managers' state, with this host as the only manager",
    () => import('../commands/swarm/restore.js'),
  ),
  verb(
    'recovery-key',
    "Show the key with which a worker takes the only manager's place",
    () => import('../commands/swarm/recovery-key.js'),
  ),
];

export const alertVerbs: readonly CommandVerb[] = [
  verb('add', 'Add a channel for alerts, and test it', () => import('../commands/alert/add.js')),
  verb('ls', 'List channels with their last delivery or failure', () => import('../commands/alert/ls.js'), 'list'),
  verb('rm', 'Remove one or more channels', () => import('../commands/alert/rm.js'), 'remove'),
  verb(
    'silence',
    'Send no alerts about a service, stack or node for a while',
    () => import('../commands/alert/silence.js'),
  ),
  verb('silences', 'List silences', () => import('../commands/alert/silences.js')),
  verb('unsilence', 'End a silence', () => import('../commands/alert/unsilence.js')),
  verb('test', 'Send a test message to channels', () => import('../commands/alert/send-test.js')),
];

export const accessVerbs: readonly CommandVerb[] = [
  verb(
    'add',
    'Create a certificate, or a link to the web UI, with a name and a role',
    () => import('../commands/access/add.js'),
  ),
  verb('ls', 'List who has access, by certificate or to the web UI', () => import('../commands/access/ls.js'), 'list'),
  verb('revoke', 'Revoke the certificates and sign-ins of a name', () => import('../commands/access/revoke.js'), 'rm'),
];

export const apiVerbs: readonly CommandVerb[] = [
  verb('revoke', 'Revoke all certificates for the Docker API', () => import('../commands/api/revoke.js')),
];

export const ui: CommandNoun = {
  ...verb('ui', 'Serve the web UI (dashboard)', () => import('../commands/ui/serve.js')),
  verbs: [],
};

export const contextVerbs: readonly CommandVerb[] = [
  verb(
    'create',
    'Keep the managers and credentials of a swarm under a name',
    () => import('../commands/context/create.js'),
  ),
  verb(
    'inspect',
    'Display detailed information on one or more contexts',
    () => import('../commands/context/inspect.js'),
  ),
  verb('ls', 'List contexts', () => import('../commands/context/ls.js'), 'list'),
  verb('rm', 'Remove one or more contexts', () => import('../commands/context/rm.js'), 'remove'),
  verb('update', 'Change a context', () => import('../commands/context/update.js')),
  verb('use', 'Choose the swarm for later commands', () => import('../commands/context/use.js')),
];
