/**
 * `swarm volume inspect`: prints the managers' records of local volumes. With --pretty, also prints "doubts": warnings
 * that a volume's data is uncertain, for example missing. The argument `true` of `addInspectOptions` adds the flag
 * --pretty.
 */
import { formatDoubt } from '../../../model/volume/doubts.js';
import type { Volume } from '../../../proto/types.js';
import { renderInspect } from '../../render/inspect.js';
import { toFormatOutput, joinLines } from '../../render/escape.js';
import { renderVolumePretty } from '../../render/volume-records.js';
import { addInspectOptions, runForEach, fetchNodeNames, type AddCommand } from '../shared.js';
import { fetchVolumeDoubts, VOLUME_OPERAND_HELP } from './records.js';

export const addVolumeInspect: AddCommand = (command, app) => {
  addInspectOptions(command.argument('<volume...>', VOLUME_OPERAND_HELP), true, '{{.NodeID}}')
    .addHelpText('after', '\nManagers have a record of each named local volume that a service has mounted.')
    .action(
      app.action<{ format?: string; pretty?: boolean }>(async (refs, { format = '', pretty = false }) => {
        const volumes: Volume[] = [];
        const code = await runForEach(
          app,
          refs,
          async (ref) => void volumes.push(await app.cluster.getVolume({ ref })),
        );
        const nodeNames = await fetchNodeNames(app, pretty);
        if (pretty) for (const volume of volumes) app.io.out(renderVolumePretty(volume, nodeNames, app.io.clock.now()));
        else app.io.out(toFormatOutput(renderInspect(volumes, format), format));
        if (pretty) app.io.err(joinLines((await fetchVolumeDoubts(app, volumes)).map(formatDoubt)));
        return code;
      }),
    );
};
