/**
 * `secret inspect` and `config inspect`. "Payload" is the common term for a secret and a config. `kind` says which of
 * the two the command is for, and fetches such objects.
 */
import { renderInspect } from '../../render/inspect.js';
import { renderSecretOrConfigPretty } from '../../render/payload.js';
import { toRawOutput } from '../../render/escape.js';
import { addInspectOptions, runForEach, type AddCommand } from '../shared.js';
import type { SecretOrConfig, PayloadClient } from './kind.js';

export function addPayloadInspect(kind: PayloadClient): AddCommand {
  return (command, app) => {
    command.argument(`<${kind.noun}...>`, 'names, ids or beginnings of ids');
    addInspectOptions(command).action(
      app.action<{ format?: string; pretty?: boolean }>(async (refs, { format, pretty }) => {
        const payloads: SecretOrConfig[] = [];
        const code = await runForEach(app, refs, async (ref) => {
          payloads.push(await kind.get(app, ref));
        });
        app.io.out(
          pretty
            ? payloads.map((payload) => renderSecretOrConfigPretty(kind.noun, payload)).join('\n')
            : toRawOutput(renderInspect(payloads, format ?? '')),
        );
        return code;
      }),
    );
  };
}
