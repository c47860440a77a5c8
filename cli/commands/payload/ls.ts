/** `secret ls` and `config ls`. "Payload" is the common term for a secret and a config. */
import { naturalOrder } from '../../../lib/human.js';
import { renderList } from '../../render/list.js';
import { payloadColumns } from '../../render/payload.js';
import { exact } from '../../render/visible.js';
import { addListOptions, listFormat, listRequest, type AddCommand, type ListOptions } from '../shared.js';
import type { PayloadKind } from './kind.js';

export function addPayloadLs(kind: PayloadKind): AddCommand {
  return (command, app) => {
    addListOptions(command).action(
      app.action<ListOptions>(async (_, options) => {
        const rows = await kind.list(app, listRequest(options));
        rows.sort((a, b) => naturalOrder(a.spec.name, b.spec.name));
        app.io.out(
          exact(
            renderList(
              rows,
              payloadColumns(kind.word, app.io.clock.now()),
              listFormat(options),
              ({ spec }) => spec.labels,
            ),
          ),
        );
      }),
    );
  };
}
