/** `secret ls` and `config ls`. A "payload" is either a secret or a config. */
import { compareNaturally } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { buildSecretOrConfigColumns } from '../../render/payload.js';
import { toRawOutput } from '../../render/escape.js';
import { addListOptions, getListFormat, buildListRequest, type AddCommand, type ListOptions } from '../shared.js';
import type { PayloadClient } from './kind.js';

export function addPayloadLs(kind: PayloadClient): AddCommand {
  return (command, app) => {
    addListOptions(command).action(
      app.action<ListOptions>(async (_, options) => {
        const rows = await kind.list(app, buildListRequest(options));
        rows.sort((a, b) => compareNaturally(a.spec.name, b.spec.name));
        app.io.out(
          toRawOutput(
            renderList(
              rows,
              buildSecretOrConfigColumns(kind.noun, app.io.clock.now()),
              getListFormat(options),
              ({ spec }) => spec.labels,
            ),
          ),
        );
      }),
    );
  };
}
