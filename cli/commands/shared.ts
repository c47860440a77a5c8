/** Helpers that many commands share: the flags of lists and `inspect`, common lookups, and confirmation prompts. */
import type { Command } from 'commander';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, Service, Task } from '../../proto/types.js';
import type { App } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { collect } from '../flags/define.js';
import { parseFilters } from '../flags/pairs.js';
import { hasCode, messageOf } from '../../lib/errors.js';
import { autoUpdateProblems } from '../render/auto-update.js';
import { canaryLines } from '../../model/convergence/canaries.js';
import { pausedLines } from '../../model/convergence/paused.js';
import { nodeName } from '../../model/node/name.js';
import { asLines } from '../render/visible.js';

/** Adds the operands, options and action of a command to `command`, which already has its name. */
export type AddCommand = (command: Command, app: App) => void;

export interface ListOptions {
  filter?: string[];
  format?: string;
  quiet?: boolean;
}

const FORMAT_SAYS = "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.ID}}'";

interface ListTexts {
  filter?: string;
  format?: string;
  quiet?: string;
}

export function addListOptions(
  command: Command,
  {
    filter = 'Filter output based on conditions provided',
    format = FORMAT_SAYS,
    quiet = 'Only display IDs',
  }: ListTexts = {},
): Command {
  return command
    .option('-f, --filter <key=value>', filter, collect)
    .option('--format <string>', format)
    .option('-q, --quiet', quiet);
}

export function listRequest({ filter }: ListOptions, more: Record<string, string[]> = {}) {
  const filters = parseFilters(filter ?? []);
  for (const [key, values] of Object.entries(more)) filters[key] = { values };
  return { filters };
}

/** Whether the output is for a person and may have notes. Scripts pass --format or --quiet. */
export const isForPeople = ({ format, quiet }: ListOptions): boolean => format === undefined && !quiet;

/** Prints notes on stderr about updates that are paused or wait for a promotion, and about missed automatic updates. */
export function noteProblems({ io }: App, services: readonly Service[], options: ListOptions): void {
  if (isForPeople(options))
    io.err(asLines([...pausedLines(services), ...canaryLines(services), ...autoUpdateProblems(services)]));
}

export const listFormat = ({ format, quiet }: ListOptions) => ({ format: format ?? '', quiet: quiet === true });

export function addInspectOptions(command: Command, pretty = true, example = '{{.Spec.Name}}'): Command {
  command.option('-f, --format <string>', `Format output: 'json' or a Go template such as '${example}'`);
  return pretty ? command.option('--pretty', 'Print the information in a human friendly format') : command;
}

export async function getNetwork({ cluster }: App, ref: string): Promise<Network> {
  return makeNetwork((await cluster.getNetwork({ ref })).network ?? {});
}
export async function listNetworks({ cluster }: App): Promise<Network[]> {
  return (await cluster.listNetworks({})).networks;
}

export async function listTasks({ cluster }: App, request: ReturnType<typeof listRequest>): Promise<Task[]> {
  return (await cluster.listTasks(request)).tasks;
}

/** Returns the names of nodes by id, or an empty map if `resolve` is false. */
export async function nodeNames({ cluster }: App, resolve: boolean): Promise<ReadonlyMap<string, string>> {
  if (!resolve) return new Map();
  const { nodes } = await cluster.listNodes({});
  return new Map(nodes.map((node) => [node.id, nodeName(node)]));
}

/**
 * Calls `action` for each item. Like Docker, prints an error and continues with the next item. Stops after a
 * cluster-wide error, because every other item would fail in the same way after the same timeout. `getErrorPrefix`
 * returns text to put before an item's error.
 */
export async function forEach<Item>(
  app: App,
  items: readonly Item[],
  act: (item: Item) => Promise<void>,
  prefix: (item: Item, error: unknown) => string = () => '',
): Promise<ExitCode> {
  let code: ExitCode = exitCodes.done;
  for (const item of items) {
    try {
      await act(item);
    } catch (error) {
      const isOfSwarm = OF_SWARM.some((each) => hasCode(error, each));
      app.io.err(`Error: ${isOfSwarm ? '' : prefix(item, error)}${messageOf(error)}\n`);
      code = exitCodes.failed;
      if (isOfSwarm) break;
    }
  }
  return code;
}
/** Errors that affect every item: the managers have no quorum, or the daemon does not respond. */
const OF_SWARM = ['QUORUM_LOST', 'RAFT_NO_QUORUM', 'NO_ANSWER'] as const;

/**
 * Asks a yes/no question as Docker does, before an irreversible action. Any answer but "y" means no. With `--format
 * json`, returns false without asking.
 */
export async function confirm({ io, result }: App, question: string, giveUp?: AbortSignal): Promise<boolean> {
  if (result.isAsked) return false;
  return (await io.readLine(`${question} [y/N] `, giveUp)).trim().toLowerCase() === 'y';
}
