/** `volumes_from`: the services whose mounts a service inherits. */
import { scalar } from './form.js';
import { accepting, distinct, invalid, list, text, type Reader } from './read.js';

export interface VolumeSource {
  service: string;
  isReadOnly: boolean;
}

/** Parses "[service:]NAME[:ro|rw]". Returns undefined for any other text. */
export function parseVolumeSource(written: string): VolumeSource | undefined {
  const [, service, mode] = /^(?:service:(?!r[ow]$))?([^:]+)(?::(ro|rw))?$/.exec(written) ?? [];
  return service === undefined ? undefined : { service, isReadOnly: mode === 'ro' };
}

const source: Reader<string> = accepting(scalar('`SERVICE[:ro]`'), (node, context) => {
  const value = text(node, context);
  if (value === undefined || context.skipInterpolation) return value;
  if (value.startsWith('container:')) {
    const why = 'a container outside the stack exists on one node only: name its volume under "volumes", as "external"';
    return context.problems.add('UNSUPPORTED', node.at, `${node.path}: "${value}" is unsupported: ${why}`);
  }
  return parseVolumeSource(value)
    ? value
    : invalid(node, context, `"${value}" is not SERVICE, SERVICE:ro or SERVICE:rw`);
});

export const volumesFrom: Reader<string[]> = distinct(list(source));
