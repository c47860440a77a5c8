import { describeDowntimes, encodeDowntimes } from '../../model/disruption/format.js';
import type { ServiceDowntime } from '../../proto/gen/swarm/v1/ServiceDowntime.js';
import type { App } from '../app.js';
import { joinLines } from '../render/escape.js';

/**
 * Prints on stderr which services a command is about to take down, and adds them to the result that the command prints
 * with `--format json`.
 */
export function announceDowntimes(
  { io, result }: Pick<App, 'io' | 'result'>,
  downtimes: readonly ServiceDowntime[],
): void {
  result.add(encodeDowntimes(downtimes));
  if (downtimes.length > 0) io.err(joinLines(describeDowntimes(downtimes)));
}
