import { nameColumns, nameRows, zoneNotes } from '../../render/dns.js';
import { renderList } from '../../render/list.js';
import { exact } from '../../render/visible.js';
import { isForPeople, listFormat, type AddCommand, type ListOptions } from '../shared.js';

export const addCommand: AddCommand = (command, app) => {
  command
    .option('--format <format>', 'Format output: "table", "json", or a Go template')
    .option('-q, --quiet', 'Only display names')
    .action(
      app.action<ListOptions>(async (_, options) => {
        const { io } = app;
        const listed = await app.cluster.listDnsZones({});
        io.out(exact(renderList(nameRows(listed.zones), nameColumns, listFormat(options))));
        if (!isForPeople(options)) return;
        if (listed.zones.length === 0) io.err('The swarm has no zone. Add one with "swarm dns add".\n');
        for (const note of zoneNotes(listed, io.clock.now())) io.err(`${note}\n`);
      }),
    );
};
