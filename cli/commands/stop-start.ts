/** The actions of `service stop`, `service start`, `stack stop` and `stack start`. */
import { formatPausedUpdates } from '../../model/convergence/paused.js';
import { sortDependentsFirst } from '../../model/stack/dependency-order.js';
import type { Service } from '../../proto/types.js';
import type { App } from '../app.js';
import type { ExitCode } from '../exit-codes.js';
import { joinLines } from '../render/escape.js';
import { waitForConvergence, type WaitFlags } from './await-services.js';

/** `statusCommand` is the command that messages suggest to the user for seeing the state of the services. */
export type StopStartAction = (
  app: App,
  services: readonly Service[],
  statusCommand: string,
  flags: WaitFlags,
) => Promise<ExitCode>;

export const stopServices: StopStartAction = async (app, services, statusCommand, flags) => {
  await setStopped(app, sortDependentsFirst(services), true, statusCommand);
  return waitForConvergence(app, { services: services.map(toIdAndName), hint: statusCommand }, flags);
};

export const startServices: StopStartAction = async (app, services, statusCommand, flags) => {
  await setStopped(app, sortDependentsFirst(services).reverse(), false, statusCommand);
  app.io.err(joinLines(formatPausedUpdates(services)));
  return waitForConvergence(
    app,
    { services: services.map(toIdAndName), hint: statusCommand, started: services },
    flags,
  );
};

/** `checkCommand` is suggested to the user if the outcome of the call is unknown. */
async function setStopped(
  app: App,
  services: readonly Service[],
  stopped: boolean,
  checkCommand: string,
): Promise<void> {
  await app.cluster.setStopped({ refs: services.map(({ id }) => id), stopped }, { checkCommand });
  app.io.out(joinLines(services.map(({ spec }) => spec.name)));
}

const toIdAndName = ({ id, spec: { name } }: Service) => ({ id, name });
