/**
 * `swarm dns add`: gives the swarm access to a DNS zone at a provider, so that the leader maintains address records in
 * it. The zone's setting `keeps` selects the DNS names to maintain: with 'names' only those given by --name, and with
 * 'routes' also the host names that the reverse proxy serves. `deploy_names` are the DNS names that users with the
 * restricted role "deploy" may claim.
 */
import { swarmError } from '../../../lib/errors.js';
import { findDnsZone } from '../../../model/dns/names.js';
import { makeDnsZone } from '../../../proto/dns-objects.js';
import type { DnsZone } from '../../../proto/types.js';
import { addFlags, applyFlags } from '../../flags/define.js';
import { listZoneNotes } from '../../render/dns.js';
import type { AddCommand } from '../shared.js';
import { defineAddFlag, readCredential, ZONE_FLAGS, type DnsZoneDraft } from './options.js';
import { waitForZones } from './zones.js';

const FLAGS = [
  ...ZONE_FLAGS,
  defineAddFlag(
    '--name <list>',
    'Manage this name, as a CNAME target for sites. Then the default of --keep is names',
    'names',
  ),
  defineAddFlag(
    '--allow-deploy <list>',
    'Let the role deploy take a name, or all below one: *.test.example.com',
    'deploy_names',
  ),
];

export const addCommand: AddCommand = (command, app) => {
  addFlags(command.argument('<zone>', 'such as example.com'), FLAGS)
    .addHelpText(
      'after',
      `
From then on, the leader keeps the hosts of routes in this zone on the nodes whose proxies work. Records that exist
stay until you use "swarm dns take". The credential is kept like a secret, and no command shows it again. Without
--credential-file, the command asks for it.

Examples:
  swarm dns add example.com --provider cloudflare
  swarm dns add example.com --provider rfc2136 --server ns1.example.com --credential-file swarm.key
  swarm dns add example.com --provider webhook --server https://hook.example.com/dns --name swarm.example.com`,
    )
    .action(
      app.action<{ provider?: string; name?: string[] }>(async ([name = ''], options) => {
        const { io } = app;
        if (!options.provider) throw swarmError('USAGE', { why: 'give --provider cloudflare, rfc2136 or webhook' });
        const draft: DnsZoneDraft = {
          io,
          spec: makeDnsZone({ spec: { name, keeps: options.name ? 'names' : 'routes' } }).spec,
        };
        applyFlags(command, FLAGS, draft);
        draft.spec.access.secret = await readCredential(draft);
        const { id, spec } = await app.cluster.addDnsZone({ spec: draft.spec });
        io.out(`${spec.name}\n`);
        io.err('The credential can read and write the zone.\n');

        const { routes } = await app.cluster.listRoutes({});
        const hosts = [...spec.names, ...(spec.keeps === 'routes' ? routes.map(({ route }) => route.host) : [])];
        /**
         * Whether this is the new zone, and the leader's first result for it is still to come: the zone has DNS names
         * to maintain, but its status shows neither names nor a failure.
         */
        const awaitsFirstResult = ({ status, ...zone }: DnsZone, allZones: DnsZone[]): boolean =>
          zone.id === id &&
          !status.failure &&
          !status.names.length &&
          hosts.some((one) => findDnsZone(one, allZones)?.id === id);
        const { zones, nodes } = await waitForZones(
          app,
          ({ zones: allZones }) => !allZones.some((one) => awaitsFirstResult(one, allZones)),
        );
        const addedZones = zones.filter((zone) => zone.id === id);
        for (const note of listZoneNotes({ zones: addedZones, nodes }, io.clock.now())) io.err(`${note}\n`);
      }),
    );
};
