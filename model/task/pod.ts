/** Rules for services that share a network namespace, which managers, nodes and stack files have in common. */
import type { Task } from '../../proto/types.js';
import type { TaskError } from '../reasons.js';

export const ownerEnded = ({ spec }: Pick<Task, 'spec'>): TaskError => ({
  err: `the task of ${spec.network_owner}, whose network it shares, has ended`,
  reason_code: 'owner_ended',
});

/** The options that no service of a pod can have, with the reasons. */
export const NOT_IN_PODS = {
  'x-canary': 'a canary has no counterpart in the other services',
  'x-autoscale': 'they need the same number of replicas',
} as const;
