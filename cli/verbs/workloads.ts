/** The commands for stacks, services and tasks, and for the images, secrets and configs that they use. */
import type { PayloadClient } from '../commands/payload/kind.js';
import { markRare, verb, type CommandNoun, type CommandVerb } from '../verb.js';

export const serviceVerbs: readonly CommandVerb[] = [
  verb('create', 'Create a new service', () => import('../commands/service/create.js')),
  verb('history', 'List the revisions of a service', () => import('../commands/service/history.js')),
  verb(
    'inspect',
    'Display detailed information on one or more services',
    () => import('../commands/service/inspect.js'),
  ),
  verb('logs', 'Fetch the logs of a service or task', () => import('../commands/service/logs.js')),
  verb('ls', 'List services', () => import('../commands/service/ls.js'), 'list'),
  verb(
    'promote',
    'Promote the canaries of a service, and continue its rolling update',
    () => import('../commands/service/promote.js'),
  ),
  verb('ps', 'List the tasks of one or more services', () => import('../commands/service/ps.js')),
  verb(
    'rebalance',
    'Spread the tasks of replicated services evenly over the nodes',
    () => import('../commands/service/rebalance.js'),
  ),
  verb('rm', 'Remove one or more services', () => import('../commands/service/rm.js'), 'remove'),
  verb('rollback', "Revert changes to a service's configuration", () => import('../commands/service/rollback.js')),
  verb('scale', 'Scale one or multiple replicated services', () => import('../commands/service/scale.js')),
  {
    name: 'start',
    description: 'Start one or more stopped services',
    load: async () => (await import('../commands/service/stop-start.js')).addServiceStart,
  },
  {
    name: 'stop',
    description: 'Stop one or more services, and keep their specifications',
    load: async () => (await import('../commands/service/stop-start.js')).addServiceStop,
  },
  verb('update', 'Update a service', () => import('../commands/service/update.js')),
];

export const stackVerbs: readonly CommandVerb[] = [
  verb('backup', 'Back up a whole stack now', () => import('../commands/stack/backup.js')),
  verb('backups', 'List or delete the backup sets of stacks', () => import('../commands/stack/backups.js')),
  verb('cancel', 'Cancel the backup or restore of a stack', () => import('../commands/stack/cancel.js')),
  verb(
    'config',
    'Print the merged stack file, with its variables filled in',
    () => import('../commands/stack/config.js'),
  ),
  verb('deploy', 'Deploy a new stack or update an existing stack', () => import('../commands/stack/deploy.js'), 'up'),
  markRare(
    verb(
      'deploy-commit',
      'Deploy a commit of a followed branch (the leader runs this)',
      () => import('../commands/stack/deploy-commit.js'),
    ),
  ),
  verb('diff', 'Compare two revisions of a stack', () => import('../commands/stack/diff.js')),
  verb('export', "Write a revision's stored files into a folder", () => import('../commands/stack/export.js')),
  verb('follow', 'Deploy each new commit of a git branch', () => import('../commands/stack/follow.js')),
  verb('history', 'List the revisions of a stack', () => import('../commands/stack/history.js')),
  verb('logs', 'Fetch the logs of all services in the stack', () => import('../commands/stack/logs.js')),
  verb('ls', 'List stacks', () => import('../commands/stack/ls.js'), 'list'),
  verb('plan', 'Show what a deploy would change (dry run)', () => import('../commands/stack/plan.js')),
  verb('promote', 'Promote the canaries of all services in the stack', () => import('../commands/stack/promote.js')),
  verb('ps', 'List the tasks in the stack', () => import('../commands/stack/ps.js')),
  verb(
    'restore',
    'Restore a stack from a backup set, or make a copy of it',
    () => import('../commands/stack/restore.js'),
  ),
  verb('rm', 'Remove one or more stacks', () => import('../commands/stack/rm.js'), 'remove', 'down'),
  verb('rollback', 'Roll back a stack to an earlier revision', () => import('../commands/stack/rollback.js')),
  verb('services', 'List the services in the stack', () => import('../commands/stack/services.js')),
  {
    name: 'share',
    description: 'Let the role deploy use a host folder or more in a stack, or list that',
    load: async () => (await import('../commands/stack/share.js')).addStackShare,
  },
  {
    name: 'start',
    description: 'Start the stopped services of a stack',
    load: async () => (await import('../commands/stack/stop-start.js')).addStackStart,
  },
  {
    name: 'stop',
    description: 'Stop all services of a stack, and keep everything else',
    load: async () => (await import('../commands/stack/stop-start.js')).addStackStop,
  },
  {
    name: 'unshare',
    description: 'Withdraw what is shared with a stack',
    load: async () => (await import('../commands/stack/share.js')).addStackUnshare,
  },
];

export const stackEnv: CommandNoun = {
  name: 'env',
  description: "Keep a stack's variables in the cluster, instead of a .env file",
  verbs: [
    verb('import', 'Store the variables of an env file', () => import('../commands/stack/env/import.js')),
    verb('ls', 'List the stored variables, and who uses them', () => import('../commands/stack/env/ls.js'), 'list'),
    verb('rm', 'Remove stored variables', () => import('../commands/stack/env/rm.js'), 'remove', 'unset'),
    verb(
      'set',
      'Set or generate variables, and restart the services using them',
      () => import('../commands/stack/env/set.js'),
    ),
  ],
};

export const taskVerbs: readonly CommandVerb[] = [
  markRare(
    verb('inspect', 'Display detailed information on one or more tasks', () => import('../commands/task/inspect.js')),
  ),
  verb(
    'why',
    'Explain node by node why a task runs where it does, or why it waits',
    () => import('../commands/task/why.js'),
  ),
];

export const imageVerbs: readonly CommandVerb[] = [
  verb(
    'outdated',
    'List the images and base images that have a newer version',
    () => import('../commands/image/outdated.js'),
  ),
  verb('prune', 'Remove unused images from all nodes', () => import('../commands/image/prune.js')),
  verb(
    'push',
    'Copy images from this host to all nodes, without a registry',
    () => import('../commands/image/push.js'),
  ),
];

export function createSecretOrConfigVerbs(kindName: PayloadClient['noun']): CommandVerb[] {
  const loadClient = async () => (await import('../commands/payload/kind.js')).payloadClients[kindName];
  return [
    {
      name: 'create',
      description:
        kindName === 'secret'
          ? 'Create a secret from a file or standard input'
          : 'Create a config from a file or standard input',
      load: async () => (await import('../commands/payload/create.js')).addPayloadCreate(await loadClient()),
    },
    {
      name: 'inspect',
      description: `Display detailed information on one or more ${kindName}s`,
      load: async () => (await import('../commands/payload/inspect.js')).addPayloadInspect(await loadClient()),
    },
    {
      name: 'ls',
      aliases: ['list'],
      description: `List ${kindName}s`,
      load: async () => (await import('../commands/payload/ls.js')).addPayloadLs(await loadClient()),
    },
    {
      name: 'rm',
      aliases: ['remove'],
      description: `Remove one or more ${kindName}s`,
      load: async () => (await import('../commands/payload/rm.js')).addPayloadRm(await loadClient()),
    },
  ];
}

export const migrateVerbs: readonly CommandVerb[] = [
  verb('load', 'Create the saved objects of a Docker Swarm in this swarm', () => import('../commands/migrate/load.js')),
  verb(
    'save',
    'Save the services, networks, configs and secrets of a Docker Swarm to a file',
    () => import('../commands/migrate/save.js'),
  ),
];
