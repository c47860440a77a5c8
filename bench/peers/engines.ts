/** The observer that is the same for all orchestrators: the engines that run their containers. */
import { EngineApi } from '../../e2e/lab/engine-api.js';
import type { Lab } from '../../e2e/lab/lab.js';
import { poll } from './poll.js';

/**
 * Waits until exactly `count` containers run on the hosts, and returns when the last one started, as a value of
 * Date.now(). With `variable` (NAME=VALUE), only containers that have the variable count.
 */
export function lastStart(lab: Lab, hosts: readonly string[], count: number, variable?: string): Promise<number> {
  const engines = hosts.map((host) => new EngineApi(lab.engineSocket(host)));
  const runningIn = async (engine: EngineApi) =>
    (await engine.listContainers()).map(({ Id }) => engine.getContainer(Id));
  return poll(`${count} containers run on ${hosts.join()}`, async () => {
    const running = (await Promise.all(engines.map(runningIn))).flat();
    if (running.length < count) return false;
    const starts = (await Promise.all(running.map((container) => container.inspect())))
      .filter(({ Config }) => variable === undefined || (Config.Env as string[] | null)?.includes(variable))
      .map(({ State }) => Date.parse(State.StartedAt));
    return starts.length === count && Math.max(...starts);
  });
}
