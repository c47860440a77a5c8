/**
 * `swarm dns update`: changes the settings of a DNS zone whose records the leader maintains at a DNS provider. In the
 * zone's specification, `names` lists the DNS names that the leader manages there. `deploy_names` lists the DNS names
 * that users with the restricted role "deploy" may use for their stacks.
 */
import { swarmError } from '../../../lib/errors.js';
import { addFlags, applyFlags, isAnyFlagGiven } from '../../flags/define.js';
import type { AddCommand } from '../shared.js';
import { defineAddFlag, readCredential, defineRemoveFlag, ZONE_FLAGS, type DnsZoneDraft } from './options.js';

const FLAGS = [
  ...ZONE_FLAGS,
  defineRemoveFlag('--name-rm <list>', 'Stop managing this name. Its records are removed', 'names'),
  defineAddFlag('--name-add <list>', 'Manage this name, as a CNAME target for sites', 'names'),
  defineRemoveFlag('--allow-deploy-rm <list>', 'Undo --allow-deploy-add. Names that were taken stay', 'deploy_names'),
  defineAddFlag('--allow-deploy-add <list>', 'Let the role deploy take a name, or all below one', 'deploy_names'),
];

export const addCommand: AddCommand = (command, app) => {
  addFlags(command.argument('<zone>'), FLAGS).action(
    app.action(async ([ref = '']) => {
      const { io } = app;
      if (!isAnyFlagGiven(command, FLAGS)) throw swarmError('USAGE', { why: 'give a flag that says what to change' });
      const { id, version, spec } = await app.cluster.getDnsZone({ ref });
      const draft: DnsZoneDraft = { io, spec };
      applyFlags(command, FLAGS, draft);
      if (draft.credentialFile !== undefined) spec.access.secret = await readCredential(draft);
      await app.cluster.updateDnsZone({ ref: id, version: version.index, spec });
      io.out(`${spec.name}\n`);
    }),
  );
};
