/** Readers for the container options of a service whose values have a syntax of their own. */
import { parseSecurityOption } from './security-options.js';
import { bytes } from './deploy.js';
import { either, listOf, numeric, scalar } from './form.js';
import {
  absolute,
  accepting,
  compareText,
  decimal,
  invalid,
  isEmptyScalar,
  list,
  mapOf,
  missing,
  record,
  required,
  text,
  textAs,
  textOrNumber,
  textOrTexts,
  withEmpty,
  withZero,
  wrong,
} from './read.js';
import type { Reader } from './read.js';
import type { StackNode } from '../yaml/parse.js';
import { cannotRead } from '../problems.js';
import { shellWords } from './shell-words.js';

/**
 * Reads a list of arguments, or a string that is split as a shell would. An empty value means the image's own command.
 */
export const command: Reader<string[]> = accepting(either(text.form, listOf(text.form)), (node, context) => {
  if (isEmptyScalar(node)) return [];
  if (node.kind === 'list') return list(text)(node, context);
  const line = text(node, context);
  if (line === undefined) return undefined;
  const split = shellWords(line);
  return 'error' in split ? invalid(node, context, split.error) : split.words;
});

/** An empty list or string turns off the image's entry point. A key without a value keeps that entry point. */
export const entrypoint: Reader<string[]> = withEmpty(
  withZero(accepting(command.form, (node, context) => (isEmptyScalar(node) ? undefined : command(node, context)))),
);

/** Reads a string that runs in a shell, or a list of arguments. */
export const shellCommand: Reader<string | string[]> = accepting(
  either(scalar('text'), listOf(textOrNumber.form)),
  (node, context) => {
    if (node.kind === 'map') return wrong(node, context, 'text or a list');
    const read = node.kind === 'list' ? list(textOrNumber)(node, context) : text(node, context);
    const program = typeof read === 'string' ? read : read?.[0];
    if (program?.trim() === '') return invalid(node, context, 'the command is empty');
    if (typeof read === 'string' || (program !== 'CMD' && program !== 'CMD-SHELL')) return read;
    return invalid(node, context, `leave out "${program}": a list runs as it is, and text runs in a shell`);
  },
);

export const healthTest: Reader<string[]> = withEmpty(
  accepting(command.form, (node, context) => {
    if (isEmptyScalar(node)) return undefined;
    if (node.kind === 'scalar' && typeof node.value === 'string') return ['CMD-SHELL', node.value];
    const test = list(text)(node, context);
    if (!test || test.length === 0 || ['NONE', 'CMD', 'CMD-SHELL'].includes(test[0] ?? '')) return test;
    return invalid(node, context, `a list must start with NONE, CMD or CMD-SHELL, not "${test[0]}"`);
  }),
);

const limitForm = numeric('whole number or -1', { whole: true, minimum: -1 });
const limit: Reader<number> = accepting(limitForm, (node, context) => {
  const value = decimal(node, context);
  if (value === undefined || (Number.isSafeInteger(value) && value >= -1)) return value;
  return invalid(node, context, `${value} is not a limit: a whole number from 0 up, or -1 for none`);
});
const limitPair = record({
  soft: required(withZero(limit), 'The limit that a process starts with. -1 means none.'),
  hard: required(withZero(limit), 'The limit up to which a process may raise its own.'),
});

/** Reads a ulimit. A single value is both the soft and the hard limit. */
const ulimit: Reader<number | { soft: number; hard: number }> = accepting(
  either(limit.form, limitPair.form),
  (node, context) => {
    if (node.kind !== 'map') return limit(node, context);
    const pair = limitPair(node, context);
    if (!pair) return undefined;
    const { soft, hard } = pair;
    if (soft === undefined || hard === undefined)
      return missing(node, context, ['soft', 'hard'], '"soft" and "hard" must be given');
    const exceeds = hard !== -1 && (soft === -1 || soft > hard);
    return exceeds ? invalid(node, context, `the soft limit ${soft} is above the hard limit ${hard}`) : { soft, hard };
  },
);

export const ulimits: Reader<Record<string, number | { soft: number; hard: number }>> = mapOf(ulimit);

const ipAddress = /^(\d{1,3}(\.\d{1,3}){3}|(?=.*:)[0-9a-fA-F:.]+(%\w+)?|host-gateway)$/;

/** Reads the addresses of DNS servers. */
export const nameservers: Reader<string[]> = accepting(textOrTexts.form, (node, context) => {
  const servers = textOrTexts(node, context);
  const wrong = servers?.find((server) => server === 'host-gateway' || !ipAddress.test(server));
  return wrong === undefined ? servers : invalid(node, context, `"${wrong}" is not an IP address`);
});

const hostsForm = either(listOf(scalar('`HOST=IP`')), mapOf(textOrTexts).form);

/**
 * Returns items "host:address". Reads a list of "host=address" or "host:address", or a mapping of hosts to addresses.
 */
export const extraHosts: Reader<string[]> = accepting(hostsForm, (node, context) => {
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
  return pairs.flatMap(([host, written, from]) => {
    const address = written.replace(/^\[(.*)\]$/, '$1');
    if (host !== '' && !/\s/.test(host) && ipAddress.test(address)) return [`${host}:${address}`];
    invalid(from, context, `"${host}=${written}" is not HOST=IP`);
    return [];
  });
});

/** Returns the size as it was written, because `stack config` prints it that way. */
export const sizeText: Reader<string> = accepting(bytes.form, (node, context) => {
  const size = bytes(node, context);
  return size === undefined ? undefined : textOrNumber(node, context);
});

const scoreForm = numeric('-1000 to 1000', { whole: true, minimum: -1000, maximum: 1000 });
export const oomScore: Reader<number> = accepting(scoreForm, (node, context) => {
  const value = decimal(node, context);
  if (value === undefined || (Number.isInteger(value) && value >= -1000 && value <= 1000)) return value;
  return invalid(node, context, `${value} is not a whole number from -1000 to 1000`);
});

/** "os/architecture[/variant]". */
export const platform = textAs('a platform such as linux/amd64', (value) =>
  /^[a-z0-9]+\/[a-z0-9_]+(\/[a-z0-9.]+)?$/.test(value) ? value : undefined,
);

export const deviceRule = textAs('a rule such as "c 1:3 mr"', (value) =>
  /^[acb] (\d+|\*):(\d+|\*) [rwm]{1,3}$/.test(value) ? value : undefined,
);

/** Reads a security option. A seccomp profile is read from its file, and the option then contains its absolute path. */
export const securityOption: Reader<string> = accepting(text.form, (node, context) => {
  const value = text(node, context);
  if (value === undefined) return undefined;
  const parsed = parseSecurityOption(value);
  if ('error' in parsed) return invalid(node, context, parsed.error);
  if (parsed.kind !== 'seccomp' || parsed.profile === 'unconfined' || parsed.profile === 'builtin') return value;
  const path = absolute(parsed.profile, node, context);
  try {
    const profile = context.readFile(path);
    JSON.parse(profile);
    context.profiles.set(path, profile);
  } catch (error) {
    const why =
      error instanceof SyntaxError ? `the profile ${path} is not JSON: ${error.message}` : cannotRead(path, error);
    return context.problems.add('FILE', node.at, `${node.path}: ${why}`);
  }
  return `seccomp=${path}`;
});
