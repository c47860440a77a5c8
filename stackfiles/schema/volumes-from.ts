/**
 * The schema of the stack file key `volumes_from`: the services whose mounts a service inherits. A `ValueReader` turns
 * a YAML node into a value, or reports a problem and returns undefined.
 */
import { scalar } from './form.js';
import { defineReader, distinct, reportInvalid, list, text, type ValueReader } from './read.js';

export interface VolumeSource {
  service: string;
  isReadOnly: boolean;
}

/** Parses "[service:]NAME[:ro|rw]". Returns undefined for any other text. */
export function parseVolumeSource(value: string): VolumeSource | undefined {
  const [, service, mode] = /^(?:service:(?!r[ow]$))?([^:]+)(?::(ro|rw))?$/.exec(value) ?? [];
  return service === undefined ? undefined : { service, isReadOnly: mode === 'ro' };
}

/** With `skipInterpolation`, the text may still contain `${VARIABLE}`, so it is not validated. */
const volumeSourceReader: ValueReader<string> = defineReader(scalar('`SERVICE[:ro]`'), (node, context) => {
  const value = text(node, context);
  if (value === undefined || context.skipInterpolation) return value;
  if (value.startsWith('container:')) {
    const reason =
      'a container outside the stack exists on one node only: name its volume under "volumes", as "external"';
    return context.problems.add('UNSUPPORTED', node.at, `${node.path}: "${value}" is unsupported: ${reason}`);
  }
  return parseVolumeSource(value)
    ? value
    : reportInvalid(node, context, `"${value}" is not SERVICE, SERVICE:ro or SERVICE:rw`);
});

export const volumesFrom: ValueReader<string[]> = distinct(list(volumeSourceReader));
