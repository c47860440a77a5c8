/** Helpers that many commands share: the flags of lists and `inspect`, and common lookups. */
import type { Command } from 'commander';
import { makeNetwork } from '../../proto/objects.js';
import type { Network, Service, Task } from '../../proto/types.js';
import type { App } from '../app.js';
import { exitCodes, type ExitCode } from '../exit-codes.js';
import { collectValues } from '../flags/define.js';
import { parseFilters } from '../flags/pairs.js';
import { hasCode, getErrorMessage } from '../../lib/errors.js';
import { listAutoUpdateProblems } from '../render/auto-update.js';
import { formatCanaryLines } from '../../model/convergence/canaries.js';
import { formatPausedUpdates } from '../../model/convergence/paused.js';
import { getNodeName } from '../../model/node/name.js';
import { joinLines } from '../render/escape.js';

/** Adds the operands, options and action of a command to `command`, which already has its name. */
export type AddCommand = (command: Command, app: App) => void;

export interface ListOptions {
  filter?: string[];
  format?: string;
  quiet?: boolean;
}

const FORMAT_HELP = "Format output: 'table', 'json', 'table TEMPLATE' or a Go template such as '{{.ID}}'";

interface ListHelpTexts {
  filter?: string;
  format?: string;
  quiet?: string;
}

export function addListOptions(
  command: Command,
  {
    filter = 'Filter output based on conditions provided',
    format = FORMAT_HELP,
    quiet = 'Only display IDs',
  }: ListHelpTexts = {},
): Command {
  return command
    .option('-f, --filter <key=value>', filter, collectValues)
    .option('--format <string>', format)
    .option('-q, --quiet', quiet);
}

export function buildListRequest({ filter }: ListOptions, extraFilters: Record<string, string[]> = {}) {
  const filters = parseFilters(filter ?? []);
  for (const [key, values] of Object.entries(extraFilters)) filters[key] = { values };
  return { filters };
}

/** Whether the output is for a person and may have notes. Scripts pass --format or --quiet. */
export const isHumanOutput = ({ format, quiet }: ListOptions): boolean => format === undefined && !quiet;

/**
 * Prints notes on stderr about updates that are paused or whose canary tasks wait to be promoted, and about automatic
 * image updates that were missed.
 */
export function printUpdateProblems({ io }: App, services: readonly Service[], options: ListOptions): void {
  if (isHumanOutput(options))
    io.err(
      joinLines([
        ...formatPausedUpdates(services),
        ...formatCanaryLines(services),
        ...listAutoUpdateProblems(services),
      ]),
    );
}

export const getListFormat = ({ format, quiet }: ListOptions) => ({ format: format ?? '', quiet: quiet === true });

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

export async function listTasks({ cluster }: App, request: ReturnType<typeof buildListRequest>): Promise<Task[]> {
  return (await cluster.listTasks(request)).tasks;
}

/** Returns the names of nodes by id, or an empty map if `resolve` is false. */
export async function fetchNodeNames({ cluster }: App, resolve: boolean): Promise<ReadonlyMap<string, string>> {
  if (!resolve) return new Map();
  const { nodes } = await cluster.listNodes({});
  return new Map(nodes.map((node) => [node.id, getNodeName(node)]));
}

/**
 * Calls `action` for each item. Like Docker, prints an error and continues with the next item. Stops after a
 * cluster-wide error, because every other item would fail in the same way after the same timeout. `getErrorPrefix`
 * returns text to put before an item's error.
 */
export async function runForEach<Item>(
  app: App,
  items: readonly Item[],
  action: (item: Item) => Promise<void>,
  getErrorPrefix: (item: Item, error: unknown) => string = () => '',
): Promise<ExitCode> {
  let code: ExitCode = exitCodes.done;
  for (const item of items) {
    try {
      await action(item);
    } catch (error) {
      const isClusterWide = CLUSTER_WIDE_ERRORS.some((errorCode) => hasCode(error, errorCode));
      app.io.err(`Error: ${isClusterWide ? '' : getErrorPrefix(item, error)}${getErrorMessage(error)}\n`);
      code = exitCodes.failed;
      if (isClusterWide) break;
    }
  }
  return code;
}
/** Errors that affect every item: the managers have no quorum, or the daemon does not respond. */
const CLUSTER_WIDE_ERRORS = ['QUORUM_LOST', 'RAFT_NO_QUORUM', 'NO_ANSWER'] as const;
