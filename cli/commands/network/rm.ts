/**
 * `swarm network rm`: removes networks, and asks first before removing the ingress network. An "extension" is a further
 * network that only adds addresses to the ingress network, and is removed without asking.
 */
import { Option } from 'commander';
import { hasCode } from '../../../lib/errors.js';
import { confirm } from '../../confirm.js';
import { createYesOption } from '../../flags/scripting.js';
import { runForEach, getNetwork, type AddCommand } from '../shared.js';

const INGRESS_WARNING =
  'WARNING! Without the routing-mesh network, ports published on all nodes do not work until you create another one.\nAre you sure you want to continue?';
const EXTENSION_NOTE =
  'The network stays as long as tasks have addresses in it. To move them, run "swarm service update --force SERVICE".\n';

export const addCommand: AddCommand = (command, app) => {
  command.argument('<network...>', 'names, ids or beginnings of ids');
  command.addOption(createYesOption('Do not ask before removing the ingress network'));
  command.addOption(new Option('-f, --force', 'Do not error if the network does not exist')).action(
    app.action<{ force?: boolean }>(async (refs, { force }) =>
      runForEach(app, refs, async (ref) => {
        try {
          const { id, spec } = await getNetwork(app, ref);
          if (spec.ingress && !spec.extension && !(await confirm(app, INGRESS_WARNING))) return;
          await app.cluster.removeNetwork({ ref: id });
          if (spec.extension) app.io.err(EXTENSION_NOTE);
        } catch (error) {
          if (force && hasCode(error, 'NOT_FOUND')) return;
          throw error;
        }
        app.io.out(`${ref}\n`);
      }),
    ),
  );
};
