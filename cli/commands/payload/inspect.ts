/** `secret inspect` and `config inspect`. "Payload" is the common term for a secret and a config. */
import { renderInspect } from '../../render/inspect.js';
import { renderPayloadPretty } from '../../render/payload.js';
import { exact } from '../../render/visible.js';
import { addInspectOptions, forEach, type AddCommand } from '../shared.js';
import type { Payload, PayloadKind } from './kind.js';

export function addPayloadInspect(kind: PayloadKind): AddCommand {
  return (command, app) => {
    command.argument(`<${kind.word}...>`, 'names, ids or beginnings of ids');
    addInspectOptions(command).action(
      app.action<{ format?: string; pretty?: boolean }>(async (refs, { format, pretty }) => {
        const found: Payload[] = [];
        const code = await forEach(app, refs, async (ref) => {
          found.push(await kind.get(app, ref));
        });
        app.io.out(
          pretty
            ? found.map((one) => renderPayloadPretty(kind.word, one)).join('\n')
            : exact(renderInspect(found, format ?? '')),
        );
        return code;
      }),
    );
  };
}
