/**
 * `swarm stack stop` and `swarm stack start`: stop all services of a stack without removing them, and start them again.
 */
import { addWaitOptions, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';
import { startServices, stopServices, type StopStartAction } from '../stop-start.js';
import { validateStackName } from '../../../model/stack/name.js';
import { requireStackServices } from './load.js';

const createStopStartCommand =
  (change: StopStartAction, help: string): AddCommand =>
  (command, app) => {
    addWaitOptions(command.argument('<stack>').addHelpText('after', help)).action(
      app.action<WaitFlags>(async ([operand = ''], flags) => {
        const stack = validateStackName(operand);
        return change(app, await requireStackServices(app, stack), `swarm stack services ${stack}`, flags);
      }),
    );
  };

export const addStackStop = createStopStartCommand(
  stopServices,
  `
Stops each service before those that it depends on. Nothing is removed. A deploy of a stopped stack stores the changes, and
starts nothing.

Example:
  swarm stack stop shop`,
);

export const addStackStart = createStopStartCommand(
  startServices,
  `
Starts each service after those that it depends on. A job that has completed does not run again.

Example:
  swarm stack start shop`,
);
