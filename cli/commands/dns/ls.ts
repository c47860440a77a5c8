/** `swarm dns ls`: lists the DNS names in the DNS zones whose records the swarm manages at a DNS provider. */
import { dnsNameColumns, toDnsNameRows, listZoneNotes } from '../../render/dns.js';
import { renderList } from '../../render/list.js';
import { toRawOutput } from '../../render/escape.js';
import { isHumanOutput, getListFormat, type AddCommand, type ListOptions } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display names')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { io } = app;
        const response = await app.cluster.listDnsZones({});
        io.out(toRawOutput(renderList(toDnsNameRows(response.zones), dnsNameColumns, getListFormat(options))));
        if (!isHumanOutput(options)) return;
        if (response.zones.length === 0) io.err('The swarm has no zone. Add one with "swarm dns add".\n');
        for (const note of listZoneNotes(response, io.clock.now())) io.err(`${note}\n`);
      }),
    );
};
