/**
 * Readers (value parsers) for those container options of a service whose values have a syntax of their own. A reader
 * turns a YAML node of a stack file into a value, or reports a problem and returns undefined. Its `form` describes the
 * accepted syntax. Empty and zero values normally count as unset, unless the reader is wrapped in `withEmpty` or
 * `withZero`.
 */
import { parseSecurityOption } from './security-options.js';
import { bytes } from './deploy.js';
import { either, listOf, numeric, scalar } from './form.js';
import {
  toAbsolutePath,
  defineReader,
  compareText,
  decimal,
  reportInvalid,
  isEmptyScalar,
  list,
  mapOf,
  reportMissing,
  record,
  required,
  text,
  textAs,
  textOrNumber,
  textOrList,
  withEmpty,
  withZero,
  reportWrongType,
} from './read.js';
import type { ValueReader } from './read.js';
import type { StackNode } from '../yaml/parse.js';
import { describeReadError } from '../problems.js';
import { splitShellWords } from './shell-words.js';

/**
 * Reads a list of arguments, or a string that is split as a shell would. An empty value means the image's own command.
 */
export const command: ValueReader<string[]> = defineReader(either(text.form, listOf(text.form)), (node, context) => {
  if (isEmptyScalar(node)) return [];
  if (node.kind === 'list') return list(text)(node, context);
  const line = text(node, context);
  if (line === undefined) return undefined;
  const split = splitShellWords(line);
  return 'error' in split ? reportInvalid(node, context, split.error) : split.words;
});

/** An empty list or string turns off the image's entry point. A key without a value keeps that entry point. */
export const entrypoint: ValueReader<string[]> = withEmpty(
  withZero(defineReader(command.form, (node, context) => (isEmptyScalar(node) ? undefined : command(node, context)))),
);

/** Reads a string that runs in a shell, or a list of arguments. */
export const shellCommand: ValueReader<string | string[]> = defineReader(
  either(scalar('text'), listOf(textOrNumber.form)),
  (node, context) => {
    if (node.kind === 'map') return reportWrongType(node, context, 'text or a list');
    const value = node.kind === 'list' ? list(textOrNumber)(node, context) : text(node, context);
    const program = typeof value === 'string' ? value : value?.[0];
    if (program?.trim() === '') return reportInvalid(node, context, 'the command is empty');
    if (typeof value === 'string' || (program !== 'CMD' && program !== 'CMD-SHELL')) return value;
    return reportInvalid(node, context, `leave out "${program}": a list runs as it is, and text runs in a shell`);
  },
);

export const healthTest: ValueReader<string[]> = withEmpty(
  defineReader(command.form, (node, context) => {
    if (isEmptyScalar(node)) return undefined;
    if (node.kind === 'scalar' && typeof node.value === 'string') return ['CMD-SHELL', node.value];
    const test = list(text)(node, context);
    if (!test || test.length === 0 || ['NONE', 'CMD', 'CMD-SHELL'].includes(test[0] ?? '')) return test;
    return reportInvalid(node, context, `a list must start with NONE, CMD or CMD-SHELL, not "${test[0]}"`);
  }),
);

const limitForm = numeric('whole number or -1', { whole: true, minimum: -1 });
const limit: ValueReader<number> = defineReader(limitForm, (node, context) => {
  const value = decimal(node, context);
  if (value === undefined || (Number.isSafeInteger(value) && value >= -1)) return value;
  return reportInvalid(node, context, `${value} is not a limit: a whole number from 0 up, or -1 for none`);
});
const limitPair = record({
  soft: required(withZero(limit), 'The limit that a process starts with. -1 means none.'),
  hard: required(withZero(limit), 'The limit up to which a process may raise its own.'),
});

/** Reads a ulimit. A single value is both the soft and the hard limit. */
const ulimit: ValueReader<number | { soft: number; hard: number }> = defineReader(
  either(limit.form, limitPair.form),
  (node, context) => {
    if (node.kind !== 'map') return limit(node, context);
    const pair = limitPair(node, context);
    if (!pair) return undefined;
    const { soft, hard } = pair;
    if (soft === undefined || hard === undefined)
      return reportMissing(node, context, ['soft', 'hard'], '"soft" and "hard" must be given');
    const softExceedsHard = hard !== -1 && (soft === -1 || soft > hard);
    return softExceedsHard
      ? reportInvalid(node, context, `the soft limit ${soft} is above the hard limit ${hard}`)
      : { soft, hard };
  },
);

export const ulimits: ValueReader<Record<string, number | { soft: number; hard: number }>> = mapOf(ulimit);

const IP_ADDRESS = /^(\d{1,3}(\.\d{1,3}){3}|(?=.*:)[0-9a-fA-F:.]+(%\w+)?|host-gateway)$/;

/** Reads the addresses of DNS servers. */
export const nameservers: ValueReader<string[]> = defineReader(textOrList.form, (node, context) => {
  const servers = textOrList(node, context);
  const invalidServer = servers?.find((server) => server === 'host-gateway' || !IP_ADDRESS.test(server));
  return invalidServer === undefined
    ? servers
    : reportInvalid(node, context, `"${invalidServer}" is not an IP address`);
});

const hostsForm = either(listOf(scalar('`HOST=IP`')), mapOf(textOrList).form);

/**
 * Returns items "host:address". Reads a list of "host=address" or "host:address", or a mapping of hosts to addresses.
 */
export const extraHosts: ValueReader<string[]> = defineReader(hostsForm, (node, context) => {
  const pairs: [host: string, address: string, from: StackNode][] = [];
  if (node.kind === 'map') {
    for (const { key, value } of [...node.entries.values()].sort((a, b) => compareText(a.key, b.key))) {
      for (const item of value.kind === 'list' ? value.items : [value])
        pairs.push([key, text(item, context) ?? '', item]);
    }
  } else {
    const items = list(text)(node, context) ?? [];
    for (const [index, item] of items.entries()) {
      const [, host = item, address = ''] = /^([^=:]*)[=:](.*)$/.exec(item) ?? [];
      pairs.push([host, address, (node.kind === 'list' && node.items[index]) || node]);
    }
  }
  return pairs.flatMap(([host, rawAddress, itemNode]) => {
    const address = rawAddress.replace(/^\[(.*)\]$/, '$1');
    if (host !== '' && !/\s/.test(host) && IP_ADDRESS.test(address)) return [`${host}:${address}`];
    reportInvalid(itemNode, context, `"${host}=${rawAddress}" is not HOST=IP`);
    return [];
  });
});

/** Returns the size as it was written, because `stack config` prints it that way. */
export const sizeText: ValueReader<string> = defineReader(bytes.form, (node, context) => {
  const size = bytes(node, context);
  return size === undefined ? undefined : textOrNumber(node, context);
});

const scoreForm = numeric('-1000 to 1000', { whole: true, minimum: -1000, maximum: 1000 });
export const oomScore: ValueReader<number> = defineReader(scoreForm, (node, context) => {
  const value = decimal(node, context);
  if (value === undefined || (Number.isInteger(value) && value >= -1000 && value <= 1000)) return value;
  return reportInvalid(node, context, `${value} is not a whole number from -1000 to 1000`);
});

/** "os/architecture[/variant]". */
export const platform = textAs('a platform such as linux/amd64', (value) =>
  /^[a-z0-9]+\/[a-z0-9_]+(\/[a-z0-9.]+)?$/.test(value) ? value : undefined,
);

export const deviceRule = textAs('a rule such as "c 1:3 mr"', (value) =>
  /^[acb] (\d+|\*):(\d+|\*) [rwm]{1,3}$/.test(value) ? value : undefined,
);

/** Reads a security option. A seccomp profile is read from its file, and the option then contains its absolute path. */
export const securityOption: ValueReader<string> = defineReader(text.form, (node, context) => {
  const value = text(node, context);
  if (value === undefined) return undefined;
  const parsed = parseSecurityOption(value);
  if ('error' in parsed) return reportInvalid(node, context, parsed.error);
  if (parsed.kind !== 'seccomp' || parsed.profile === 'unconfined' || parsed.profile === 'builtin') return value;
  const path = toAbsolutePath(parsed.profile, node, context);
  try {
    const profile = context.readFile(path);
    JSON.parse(profile);
    context.seccompProfiles.set(path, profile);
  } catch (error) {
    const reason =
      error instanceof SyntaxError
        ? `the profile ${path} is not JSON: ${error.message}`
        : describeReadError(path, error);
    return context.problems.add('FILE', node.at, `${node.path}: ${reason}`);
  }
  return `seccomp=${path}`;
});
