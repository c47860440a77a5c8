import { doubtLine } from '../../../model/volume/doubts.js';
import type { Volume } from '../../../proto/types.js';
import { renderInspect } from '../../render/inspect.js';
import { asAsked, asLines } from '../../render/visible.js';
import { renderVolumePretty } from '../../render/volume-records.js';
import { addInspectOptions, forEach, nodeNames, type AddCommand } from '../shared.js';
import { doubtsAbout, VOLUME_REF } from './records.js';

export const addVolumeInspect: AddCommand = (command, app) => {
  addInspectOptions(command.argument('<volume...>', VOLUME_REF), true, '{{.NodeID}}')
    .addHelpText('after', '\nManagers have a record of each named local volume that a service has mounted.')
    .action(
      app.action<{ format?: string; pretty?: boolean }>(async (refs, { format = '', pretty = false }) => {
        const found: Volume[] = [];
        const code = await forEach(app, refs, async (ref) => void found.push(await app.cluster.getVolume({ ref })));
        const names = await nodeNames(app, pretty);
        if (pretty) for (const volume of found) app.io.out(renderVolumePretty(volume, names, app.io.clock.now()));
        else app.io.out(asAsked(renderInspect(found, format), format));
        if (pretty) app.io.err(asLines((await doubtsAbout(app, found)).map(doubtLine)));
        return code;
      }),
    );
};
