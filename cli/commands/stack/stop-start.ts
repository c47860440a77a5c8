import { addWaitOptions, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';
import { startServices, stopServices, type Switch } from '../stop-start.js';
import { checkStackName } from '../../../model/stack/name.js';
import { existingStack } from './load.js';

const commandFor =
  (change: Switch, help: string): AddCommand =>
  (command, app) => {
    addWaitOptions(command.argument('<stack>').addHelpText('after', help)).action(
      app.action<WaitFlags>(async ([operand = ''], flags) => {
        const stack = checkStackName(operand);
        return change(app, await existingStack(app, stack), `swarm stack services ${stack}`, flags);
      }),
    );
  };

export const addStackStop = commandFor(
  stopServices,
  `
Stops each service before those that it depends on. Nothing is removed. A deploy of a stopped stack stores the changes, and
starts nothing.

Example:
  swarm stack stop shop`,
);

export const addStackStart = commandFor(
  startServices,
  `
Starts each service after those that it depends on. A job that has completed does not run again.

Example:
  swarm stack start shop`,
);
