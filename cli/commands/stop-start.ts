/** The actions of `service stop`, `service start`, `stack stop` and `stack start`. */
import { pausedLines } from '../../model/convergence/paused.js';
import { dependentsFirst } from '../../model/stack/dependency-order.js';
import type { Service } from '../../proto/types.js';
import type { App } from '../app.js';
import type { ExitCode } from '../exit-codes.js';
import { asLines } from '../render/visible.js';
import { converge, type WaitFlags } from './await-services.js';

/** `hint` is the command that shows the state of the services. */
export type Switch = (app: App, services: readonly Service[], hint: string, flags: WaitFlags) => Promise<ExitCode>;

export const stopServices: Switch = async (app, services, hint, flags) => {
  await request(app, dependentsFirst(services), true, hint);
  return converge(app, { services: services.map(named), hint }, flags);
};

export const startServices: Switch = async (app, services, hint, flags) => {
  await request(app, dependentsFirst(services).reverse(), false, hint);
  app.io.err(asLines(pausedLines(services)));
  return converge(app, { services: services.map(named), hint, started: services }, flags);
};

async function request(app: App, services: readonly Service[], stopped: boolean, shownBy: string): Promise<void> {
  await app.cluster.setStopped({ refs: services.map(({ id }) => id), stopped }, { shownBy });
  app.io.out(asLines(services.map(({ spec }) => spec.name)));
}

const named = ({ id, spec: { name } }: Service) => ({ id, name });
