/** Finds the action of the web UI that does what a command in the cluster's advice does. */
import type { WebUiAction } from '../../protocol/actions.js';

export interface CommandAction {
  label: string;
  action: WebUiAction;
}

/** Not a flag, and not a placeholder in capitals. A name that a shell needs in quotes keeps its command. */
const NAME = String.raw`(?![A-Z]+\b)(\w[\w.-]*)`;

const AVAILABILITY_VERBS = { active: 'Activate', drain: 'Drain' } as const;

const setAvailability = (availability: 'active' | 'drain', node: string, moveVolumes = false): CommandAction => ({
  label: `${AVAILABILITY_VERBS[availability]} ${node}${moveVolumes ? ' with its volumes' : ''}`,
  action: { kind: 'set-availability', node, availability, moveVolumes },
});

/** Each pattern is for a whole command, so one with a further flag has no button. */
const COMMANDS: readonly (readonly [pattern: string, create: (first: string, second: string) => CommandAction])[] = [
  [
    `stack rollback ${NAME}`,
    (stack) => ({ label: `Roll back stack ${stack}`, action: { kind: 'roll-back-stack', stack } }),
  ],
  [
    `stack rollback ${NAME} (\\d+)`,
    (stack, number) => ({
      label: `Return ${stack} to revision ${number}`,
      action: { kind: 'roll-back-stack', stack, revision: Number(number) },
    }),
  ],
  [
    `service rollback ${NAME}`,
    (service) => ({ label: `Roll back ${service}`, action: { kind: 'roll-back', service } }),
  ],
  [
    `service rollback --to (\\d+) ${NAME}`,
    (number, service) => ({
      label: `Return ${service} to revision ${number}`,
      action: { kind: 'roll-back', service, revision: Number(number) },
    }),
  ],
  [`stack start ${NAME}`, (stack) => ({ label: `Start ${stack}`, action: { kind: 'start-stack', stack } })],
  [`stack promote ${NAME}`, (stack) => ({ label: `Promote ${stack}`, action: { kind: 'promote-stack', stack } })],
  [`service promote ${NAME}`, (service) => ({ label: `Promote ${service}`, action: { kind: 'promote', service } })],
  [
    `service update --force ${NAME}`,
    (service) => ({ label: `Restart ${service}`, action: { kind: 'restart', service } }),
  ],
  [
    `service update --ignore-quorum ${NAME}`,
    (service) => ({ label: `Update ${service} without its quorum`, action: { kind: 'ignore-quorum', service } }),
  ],
  [
    `service scale ${NAME}=(\\d+)`,
    (service, count) => ({
      label: `Scale ${service} to ${count}`,
      action: { kind: 'scale', service, replicas: Number(count) },
    }),
  ],
  [
    `stack backup ${NAME}`,
    (stack) => ({ label: `Back up ${stack}`, action: { kind: 'back-up-stack', stack, accept: false } }),
  ],
  [
    `stack backup --accept ${NAME}`,
    (stack) => ({ label: `Back up ${stack} as it is`, action: { kind: 'back-up-stack', stack, accept: true } }),
  ],
  [
    `stack follow ${NAME} --now`,
    (stack) => ({ label: 'Check the branch', action: { kind: 'control-follow', stack, action: 'check', commit: '' } }),
  ],
  [
    `stack follow ${NAME} --resume`,
    (stack) => ({
      label: 'Resume the following',
      action: { kind: 'control-follow', stack, action: 'resume', commit: '' },
    }),
  ],
  [
    `stack follow ${NAME} --approve ([0-9a-f]{7,})`,
    (stack, commit) => ({
      label: `Approve ${commit}`,
      action: { kind: 'control-follow', stack, action: 'approve', commit },
    }),
  ],
  [`node update --availability active ${NAME}`, (node) => setAvailability('active', node)],
  [`node update --availability drain ${NAME}`, (node) => setAvailability('drain', node)],
  [`node update --availability drain --move-volumes ${NAME}`, (node) => setAvailability('drain', node, true)],
  ['alert add URL', () => ({ label: 'New channel', action: { kind: 'add-channel', url: '', name: '' } })],
];

export function findCommandAction(command: string): CommandAction | undefined {
  for (const [pattern, create] of COMMANDS) {
    const [match, first = '', second = ''] = new RegExp(`^swarm ${pattern}$`).exec(command) ?? [];
    if (match !== undefined) return create(first, second);
  }
  return undefined;
}
