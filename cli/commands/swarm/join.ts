/**
 * `swarm join`: makes this host a node of an existing swarm, and starts the local daemon first if needed. If the host
 * already belongs to that swarm (`known_already`), it only learns the given manager's address.
 */
import { swarmError } from '../../../lib/errors.js';
import { callUnary } from '../../call.js';
import type { AddCommand } from '../shared.js';
import {
  addAddressOptions,
  addDaemonOptions,
  toAddressFields,
  addYesOption,
  JOIN_TIMEOUT_MS,
  startDaemonIfNeeded,
  type AddressFlags,
  type DaemonFlags,
} from './options.js';
import { createWarning } from '../../../model/warnings/warning.js';
import { printWarning } from '../../render/warning.js';

interface Options extends DaemonFlags, AddressFlags {
  token?: string;
}

export const addCommand: AddCommand = (command, app) => {
  command.argument('<host:port>', 'address of a manager').option('--token <string>', 'Token for entry into the swarm');
  addYesOption(addDaemonOptions(addAddressOptions(command)));
  command.addHelpText(
    'after',
    '\nIt fails if the swarm requires encryption and this host has no tunnel to another node, and names the port or package.' +
      '\nWith "--token -", it reads the token from standard input, so that no list of processes shows it.\n\nExample:\n  swarm join --token SWMTKN-1-... 10.0.0.1:2377',
  );
  command.action(
    app.action<Options>(async ([remote = ''], options) => {
      if (!options.token) {
        throw swarmError('MISSING_FIELD', {
          field: '--token',
          expected: 'what `swarm join-token worker` or `swarm join-token manager` prints on a manager',
        });
      }
      const request = {
        remote_addr: remote,
        token:
          options.token === '-' ? (await app.io.readSecret('Please enter the join token: ')).trim() : options.token,
        ...toAddressFields(options),
      };
      await startDaemonIfNeeded(app, 'join', options);
      const { node_id, role, known_already, warnings } = await callUnary(app.local, 'Join', request, {
        timeoutMs: JOIN_TIMEOUT_MS,
      });
      app.io.out(
        known_already
          ? `This node is already part of this swarm, as a ${role}. It now knows the manager at ${remote} as well.\n` +
              (role === 'worker' ? `To make it a manager, run "swarm node promote ${node_id}" on a manager.\n` : '')
          : `This node joined a swarm as a ${role}.\n`,
      );
      for (const warning of warnings) printWarning(app.io, createWarning('join_report', warning));
    }),
  );
};
