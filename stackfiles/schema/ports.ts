/**
 * Parses the published ports of a service in a stack file, in short and long syntax. A `ValueReader` turns a YAML node
 * of a stack file into a value, or reports a problem and returns undefined. Its `form` describes the accepted syntax. A
 * 0 counts as unset, except within `withZero`.
 */
import { formatNumberLikeGo } from '../yaml/plain-scalar.js';
import type { StackNode } from '../yaml/parse.js';
import { either, toCaseInsensitivePattern, scalar } from './form.js';
import {
  defineReader,
  field,
  ignored,
  reportInvalid,
  list,
  reportMissing,
  record,
  required,
  text,
  textAs,
  wholeNumber,
  withZero,
  reportWrongType,
} from './read.js';
import type { ReadContext, ValueReader } from './read.js';
import { parseHostAddress, parsePort, parseRange } from './short-forms.js';

const PORT_MAX = 65_535;

const PORT_NUMBERS = { whole: true, minimum: 0, maximum: PORT_MAX } as const;
const portForm = scalar('port', { pattern: /^\d{1,5}$/, numbers: PORT_NUMBERS });
const rangeForm = scalar('range such as 8000-8002', { pattern: /^\d+-\d+$/ });
const shortForm = scalar('`[[IP:]PUBLISHED:]TARGET[/PROTOCOL]`', { numbers: PORT_NUMBERS });

/** Reads a port, as a number or as text. */
const portNumber: ValueReader<number> = defineReader(portForm, (node, context) => {
  if (node.kind !== 'scalar' || typeof node.value !== 'string') return wholeNumber(node, context);
  if (/^\d{1,5}$/.test(node.value)) return Number(node.value);
  return reportInvalid(node, context, `"${node.value}" is not a port from 0 to ${PORT_MAX}`);
});

/**
 * Reads a port, or a range as a string. `docker compose config` writes the long form of "8000-8002:80" with such a
 * range.
 */
const publishedPorts: ValueReader<number[]> = defineReader(either(portForm, rangeForm), (node, context) => {
  const isRange = node.kind === 'scalar' && typeof node.value === 'string' && node.value.includes('-');
  const range = isRange ? parseRange(String(node.value)) : undefined;
  if (range) return range;
  const port = portNumber(node, context);
  return port ? [port] : undefined; // 0 means that the cluster chooses a port
});

/** Reads one of the allowed words. Ignores case, as the engine does. */
const keywordInAnyCase = <const T extends string>(...allowed: T[]): ValueReader<T> =>
  textAs(
    `one of ${allowed.join(', ')}`,
    (value) => allowed.find((known) => known === value.toLowerCase()),
    scalar(allowed, { pattern: toCaseInsensitivePattern(allowed) }),
  );

const portKeys = record({
  mode: field(
    keywordInAnyCase('ingress', 'host'),
    'Whether every node accepts connections, or only those that run a task. Default: `ingress`.',
  ),
  host_ip: field(
    textAs('an IP address', (value) => parseHostAddress(value.replace(/^\[(.*)\]$/, '$1'))),
    'The address on which nodes listen. Default: all.',
  ),
  target: required(withZero(portNumber), 'The port in the container.'),
  published: field(publishedPorts, 'The port on the nodes. Default: a free one.'),
  protocol: field(keywordInAnyCase('tcp', 'udp', 'sctp'), 'The protocol of the port. Default: `tcp`.'),
  name: field(text, 'A name for people to read.'),
  app_protocol: ignored(text, 'It is only a hint about what the port serves.'),
});
export type PortConfig = Omit<NonNullable<ReturnType<typeof portKeys>>, 'published'> & { published?: number };

const port: ValueReader<PortConfig[]> = defineReader(either(shortForm, portKeys.form), (node, context) =>
  node.kind === 'map' ? readLongPort(node, context) : readShortPorts(node, context),
);
const portLists = list(port);

/** Each port of a range in the short form becomes a port of its own. Duplicates are removed. */
export const ports: ValueReader<PortConfig[]> = defineReader(portLists.form, (node, context) => {
  const seen = new Set<string>();
  return portLists(node, context)
    ?.flat()
    .filter(({ host_ip, published, target, protocol = 'tcp', mode = 'ingress' }) => {
      return seen.size < seen.add(JSON.stringify([host_ip, published, target, protocol, mode])).size;
    });
});

function readShortPorts(node: StackNode, context: ReadContext): PortConfig[] {
  if (node.kind !== 'scalar' || (typeof node.value !== 'string' && typeof node.value !== 'number')) {
    reportWrongType(node, context, 'a port or a mapping with target, published, protocol and mode');
    return [];
  }
  const parsed = parsePort(typeof node.value === 'number' ? formatNumberLikeGo(node.value) : node.value);
  if (!('error' in parsed)) return parsed.map((port) => ({ mode: 'ingress', ...port }));
  reportInvalid(node, context, parsed.error);
  return [];
}

function readLongPort(node: StackNode, context: ReadContext): PortConfig[] {
  const value = portKeys(node, context);
  if (!value) return [];
  const { published, ...unpublished } = value;
  const highest = { target: value.target, published: published?.at(-1) };
  for (const [key, port = 0] of Object.entries(highest)) {
    if (port > PORT_MAX) reportInvalid(node, context, `${key} ${port} is not a port: the highest is ${PORT_MAX}`);
  }
  const hasTarget = node.kind === 'map' && node.entries.has('target');
  if (!hasTarget) reportMissing(node, context, ['target'], '"target" must be given');
  else if (value.target === 0) reportInvalid(node, context, `target must be a port from 1 to ${PORT_MAX}`);
  return published ? published.map((port) => ({ ...value, published: port })) : [unpublished];
}
