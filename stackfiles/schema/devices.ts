/**
 * The schema of a service's devices in a stack file: devices of the node by path, and devices that a driver provides
 * (such as GPUs). A `ValueReader` turns a YAML node into a value, or reports a problem and returns undefined. Its
 * `form` describes the accepted syntax. `record`, `field`, `list` and `text` build such readers.
 */
import { either, scalar, keywords } from './form.js';
import {
  defineReader,
  field,
  reportInvalid,
  hasReportedProblem,
  list,
  mapOrPairs,
  reportMissing,
  record,
  required,
  text,
  textOrNumber,
  textList,
  reportWrongType,
} from './read.js';
import type { ValueReader } from './read.js';

export interface DevicePath {
  source: string;
  target: string;
  permissions: string;
}

const devicePermissions = /^(?!.*(.).*\1)[rwm]{1,3}$/;

/** Parses "SOURCE[:TARGET[:PERMISSIONS]]". */
export function parseDevice(spec: string): DevicePath | { error: string } {
  if (/^[^/:=]+\/[^/:=]+=/.test(spec)) {
    return {
      error: `"${spec}" names a device by CDI, which services cannot ask for: name its path, such as /dev/ttyUSB0`,
    };
  }
  const [source = '', ...rest] = spec.split(':');
  const permissions = rest.length > 0 && devicePermissions.test(rest.at(-1) ?? '') ? (rest.pop() ?? '') : 'rwm';
  const [target = source, ...extra] = rest;
  if (extra.length > 0 || !source.startsWith('/') || !target.startsWith('/')) {
    return { error: `"${spec}" is not PATH_ON_NODE[:PATH_IN_CONTAINER[:PERMISSIONS]], with permissions out of "rwm"` };
  }
  return { source, target, permissions };
}

const deviceKeys = record({
  source: required(text, 'The path of the device on the node.'),
  target: field(text, 'Its path in the container. Default: the same.'),
  permissions: field(text, 'Any of `r` (read), `w` (write) and `m` (create). Default: `rwm`.'),
});

/**
 * Reads a device in either form, and returns the short form (a string), which can express everything that the long form
 * can.
 */
export const device: ValueReader<string> = defineReader(
  either(scalar('`SOURCE[:TARGET[:PERMISSIONS]]`'), deviceKeys.form),
  (yamlNode, context) => {
    const longForm = yamlNode.kind === 'map' ? deviceKeys(yamlNode, context) : undefined;
    if (yamlNode.kind === 'map' && (!longForm || hasReportedProblem(yamlNode, 'source', context))) return undefined;
    const spec = longForm
      ? [
          longForm.source ?? '',
          longForm.target ?? longForm.source,
          ...(longForm.permissions ? [longForm.permissions] : []),
        ].join(':')
      : text(yamlNode, context);
    if (spec === undefined) return undefined;
    const parsed = parseDevice(spec);
    return 'error' in parsed ? reportInvalid(yamlNode, context, parsed.error) : spec;
  },
);

const requestKeys = record({
  capabilities: field(
    textList,
    'What the devices must be able to do, such as `gpu`. It must be given, except under `gpus`.',
  ),
  driver: field(text, 'The driver that provides them, such as `nvidia`.'),
  count: field(textOrNumber, 'How many devices a task gets, or `all`, which is the default.'),
  device_ids: field(textList, 'The devices that a task gets, instead of `count`.'),
  options: field(mapOrPairs(''), 'Options for the driver.'),
});

export interface DeviceRequest {
  driver?: string;
  /** "all" or a number. */
  count?: string;
  device_ids?: string[];
  capabilities: string[];
  options?: Record<string, string>;
}

function createRequestReader(impliedCapabilities: readonly string[]): ValueReader<DeviceRequest> {
  return defineReader(requestKeys.form, (yamlNode, context) => {
    const value = requestKeys(yamlNode, context);
    if (!value) return undefined;
    const { capabilities = [], count: rawCount, device_ids, ...rest } = value;
    const count = rawCount === '-1' ? 'all' : rawCount; // as `docker compose config` writes it
    if (count !== undefined && device_ids) {
      return reportInvalid(yamlNode, context, '"count" and "device_ids" exclude each other');
    }
    if (count !== undefined && count !== 'all' && !/^[1-9]\d{0,8}$/.test(count)) {
      return reportInvalid(yamlNode, context, `count "${count}" is not "all" or a whole number from 1 up`);
    }
    const allCapabilities = [...new Set([...impliedCapabilities, ...capabilities])];
    if (allCapabilities.length === 0)
      return reportMissing(yamlNode, context, ['capabilities'], '"capabilities" must be given');
    return {
      ...rest,
      ...(count !== undefined && { count }),
      ...(device_ids && { device_ids }),
      capabilities: allCapabilities,
    };
  });
}

export const deviceRequest = createRequestReader([]);
const gpuRequests = list(createRequestReader(['gpu']));

/** Reads "all" or a list of requests. Each request asks for GPUs, even if its capabilities do not say so. */
export const gpus: ValueReader<DeviceRequest[]> = defineReader(
  either(keywords('all'), gpuRequests.form),
  (yamlNode, context) => {
    if (yamlNode.kind === 'list') return gpuRequests(yamlNode, context);
    if (yamlNode.kind === 'scalar' && yamlNode.value === 'all') return [{ capabilities: ['gpu'], count: 'all' }];
    return reportWrongType(yamlNode, context, '"all" or a list of devices');
  },
);
