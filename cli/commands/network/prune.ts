/** `swarm network prune`: removes the cluster's networks that no service or container uses. */
import { Option } from 'commander';
import { parseTime, type Millis } from '../../../lib/clock.js';
import { hasCode, swarmError } from '../../../lib/errors.js';
import { parseWrittenTime } from '../../../lib/moment.js';
import type { Network } from '../../../proto/types.js';
import { parseDuration } from '../../../lib/units.js';
import { collectValues } from '../../flags/define.js';
import { parseFilters } from '../../flags/pairs.js';
import { compareNaturally } from '../../../lib/human.js';
import { createYesOption } from '../../flags/scripting.js';
import { confirm } from '../../confirm.js';
import { listNetworks, type AddCommand } from '../shared.js';

const WARNING =
  'WARNING! This will remove all networks of the cluster not used by at least one service or container.\nAre you sure you want to continue?';

export const addCommand: AddCommand = (command, app) => {
  command.option('--filter <filter>', 'Provide filter values (e.g. "until=<timestamp>")', collectValues);
  command
    .addOption(new Option('-f, --force', 'Do not prompt for confirmation').implies({ yes: true }))
    .addOption(createYesOption())
    .action(
      app.action<{ filter?: string[] }>(async (_, { filter = [] }) => {
        const matchesFilters = parsePruneFilters(filter, app.io.clock.now());
        if (!(await confirm(app, WARNING))) throw swarmError('USAGE', { why: 'network prune has been cancelled' });
        const removed: string[] = [];
        const candidates = (await listNetworks(app))
          .filter(matchesFilters)
          .sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
        for (const { id, spec } of candidates) {
          if (await removeUnused(id)) removed.push(spec.name);
        }
        if (removed.length > 0) app.io.out(`Deleted Networks:\n${removed.map((name) => `${name}\n`).join('')}\n`);
      }),
    );

  /**
   * Tries to remove the network, and returns whether it was removed. The managers refuse if it is in use, so no check
   * is needed here.
   */
  async function removeUnused(id: string): Promise<boolean> {
    try {
      await app.cluster.removeNetwork({ ref: id });
      return true;
    } catch (error) {
      if (hasCode(error, 'IN_USE') || hasCode(error, 'NOT_FOUND')) return false;
      throw error;
    }
  }
};

/**
 * Converts Docker's filters `until`, `label` and `label!` into a predicate, which never matches the ingress network.
 */
function parsePruneFilters(texts: readonly string[], now: Millis): (network: Network) => boolean {
  const { until, label, 'label!': excludedLabel, ...others } = parseFilters(texts);
  const [unknown] = Object.keys(others);
  if (unknown !== undefined) {
    const expected = 'until=<timestamp or duration>, label=<label> or label!=<label>';
    throw swarmError('INVALID_FIELD', { field: '--filter', value: unknown, expected });
  }
  const createdBefore = Math.min(...(until?.values ?? []).map((value) => parseUntil(value, now)));
  const hasLabel = ({ spec: { labels } }: Network, selector: string): boolean => {
    const [, key = selector, value] = /^([^=]*)=(.*)$/s.exec(selector) ?? [];
    return Object.hasOwn(labels, key) && (value === undefined || labels[key] === value);
  };
  return (network) =>
    !network.spec.ingress &&
    parseTime(network.created_at) < createdBefore &&
    (label?.values ?? []).every((selector) => hasLabel(network, selector)) &&
    !(excludedLabel?.values ?? []).some((selector) => hasLabel(network, selector));
}

/** Parses a timestamp, Unix seconds, or a duration before now. */
function parseUntil(text: string, now: Millis): Millis {
  const ago = parseDuration(text);
  if (/^\d+(\.\d+)?$/.test(text)) return Number(text) * 1000;
  if (ago !== undefined) return now - ago / 1e6;
  const time = parseWrittenTime(text);
  if (!Number.isNaN(time)) return time;
  const expected = 'a time such as 2026-01-31T10:00:00Z, or how long ago, such as 24h';
  throw swarmError('INVALID_FIELD', { field: '--filter until', value: text, expected });
}
