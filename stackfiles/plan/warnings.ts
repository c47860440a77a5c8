/** Warnings that only a plan can give. The general warnings about services are in model/warnings/rules.ts. */
import { optionWarnings } from '../../model/network/options.js';
import { secretsOf } from '../../model/route/secrets.js';
import { joinsStoppedStack, stoppedNote } from '../../model/service/stopped.js';
import type { Service } from '../../proto/types.js';
import { STACK_LABEL } from '../convert/convert.js';
import type { NetworkOperation, Operation, Plan } from './operations.js';
import { isVersionOf } from '../../model/stack/payload-versions.js';
import { baseOf, versionOf } from './objects.js';

/** `services`: all current services of the cluster. */
export function planWarnings(plan: Plan, services: readonly Service[]): string[] {
  const { operations } = plan;
  const ofNetworks = operations.flatMap((one) => (one.kind === 'network' ? networkWarnings(one) : []));
  const ofVersions = operations.flatMap((one) => versionWarnings(one, services));
  return [...(plan.warnings ?? []), ...stopWarnings(plan, services), ...ofNetworks, ...ofVersions];
}

/** Warns that the deploy does not start services that a user has stopped. */
function stopWarnings({ stack, operations }: Plan, services: readonly Service[]): string[] {
  const wanted = operations.flatMap((one) => (one.kind === 'service' && one.spec ? [one] : []));
  const stopped = wanted.filter(({ current, spec }) => current?.stopped ?? joinsStoppedStack(spec, services));
  if (stopped.length === 0) return [];
  const note =
    stopped.length === wanted.length
      ? `stack ${stack} is stopped. Use "swarm stack start ${stack}" to start it`
      : stoppedNote(stopped.map(({ name }) => name));
  return [`${note}. A deploy only stores the changes`];
}

/**
 * Warns about services outside the stack that use an earlier version of a secret or config. This deploy does not update
 * them.
 */
function versionWarnings(operation: Operation, services: readonly Service[]): string[] {
  const { kind, name, current, spec } = operation;
  if ((kind !== 'secret' && kind !== 'config') || !spec) return [];
  if (current && versionOf(current) === versionOf({ spec })) return [];
  const base = baseOf({ spec });
  const users = services.filter(({ spec: user }) => {
    const { configs } = user.task_template.container_spec;
    const names =
      kind === 'secret' ? secretsOf(user).map((ref) => ref.secret_name) : configs.map((ref) => ref.config_name);
    const isOther = user.labels[STACK_LABEL] !== spec.labels[STACK_LABEL];
    return isOther && names.some((one) => one !== name && isVersionOf(one, base));
  });
  return users.map(({ spec: { name: user, labels } }) => {
    const stack = labels[STACK_LABEL];
    const next = stack === undefined ? 'you update it' : `you deploy stack ${stack}`;
    return `${user}: it keeps its version of ${kind} ${base} until ${next}`;
  });
}

const shown = (value: unknown): string => (value === null ? 'none' : JSON.stringify(value));

function networkWarnings({ name, action, spec, kept }: NetworkOperation): string[] {
  if (action === 'create') return optionWarnings(name, { driver: spec.driver_config?.options ?? {} });
  if (kept.length === 0) return [];
  const fields = kept.map(({ field, old, new: value }) => `${field} (${shown(old)}, in the file ${shown(value)})`);
  return [`network ${name} already exists with different ${fields.join(', ')}: it stays unchanged until you remove it`];
}
