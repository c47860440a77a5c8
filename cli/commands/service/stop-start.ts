/**
 * `swarm service stop` and `swarm service start`: stops all tasks of services, and starts them again, without changing
 * their specifications.
 */
import { addWaitOptions, type WaitFlags } from '../await-services.js';
import type { AddCommand } from '../shared.js';
import { startServices, stopServices, type StopStartAction } from '../stop-start.js';

const createStopStartCommand =
  (change: StopStartAction, help: string): AddCommand =>
  (command, app) => {
    command.argument('<service...>', 'names, ids or beginnings of ids').addHelpText('after', help);
    addWaitOptions(command).action(
      app.action<WaitFlags>(async (refs, flags) => {
        const matchedServices = await Promise.all(refs.map((ref) => app.cluster.getService({ ref })));
        const services = [...new Map(matchedServices.map((service) => [service.id, service])).values()];
        return change(app, services, `swarm service ps ${services.map(({ spec }) => spec.name).join(' ')}`, flags);
      }),
    );
  };

export const addServiceStop = createStopStartCommand(
  stopServices,
  `
Ends all tasks, also of global services and jobs. The specification, the number of replicas, the history and the data stay.
A stopped service stays stopped through updates and deploys, until "swarm service start".

Example:
  swarm service stop shop_worker`,
);

export const addServiceStart = createStopStartCommand(
  startServices,
  `
Starts the tasks again, when the services that they depend on run. A job does only the work that it had not completed, and
one with a schedule waits for its next time.

Example:
  swarm service start shop_worker`,
);
