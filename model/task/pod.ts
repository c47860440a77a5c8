/**
 * Rules for pods, shared by managers, nodes and stack files. A pod is a group of services whose tasks share one network
 * namespace. The service that provides the namespace is the network owner.
 */
import type { Task } from '../../proto/types.js';
import type { TaskError } from '../reasons.js';

/** Returns the error of a task that must stop because the task of its network owner has exited. */
export const createOwnerEndedError = ({ spec }: Pick<Task, 'spec'>): TaskError => ({
  err: `the task of ${spec.network_owner}, whose network it shares, has ended`,
  reason_code: 'owner_ended',
});

/**
 * The stack file options (canary deploys and autoscaling) that a service in a pod cannot have, each with the reason.
 */
export const OPTIONS_FORBIDDEN_IN_PODS = {
  'x-canary': 'a canary has no counterpart in the other services',
  'x-autoscale': 'they need the same number of replicas',
} as const;
