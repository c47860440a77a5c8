/**
 * `swarm start-daemon`: starts swarmd on this host, unless it is running already. `app.direct` wraps the command's
 * handler without loading a client for the cluster's API.
 */
import type { AddCommand } from '../shared.js';
import { addDaemonOptions, startDaemonIfNeeded, type DaemonFlags } from './options.js';

export const addCommand: AddCommand = (command, app) => {
  addDaemonOptions(command)
    .addHelpText('after', '\n"swarm init", "swarm join" and "swarm manager restore" do this by themselves.')
    .action(
      app.direct<DaemonFlags>(async (_, options) => void (await startDaemonIfNeeded(app, 'start-daemon', options))),
    );
};
