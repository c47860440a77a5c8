import { stackFileForm } from '../../stackfiles/schema/stack.js';
import { errorsPage } from '../errors-doc.js';
import { commandPages } from './commands.js';
import { conflictsPage } from './conflicts.js';
import { DASHBOARD } from './dashboard.js';
import { jsonSchema } from './json-schema.js';
import { metricsPage } from './metrics.js';
import { stackKeysPage, unsupportedKeysPage } from './stack-keys.js';
import { warningsPage } from './warnings.js';

/** Returns the text of each generated file of the docs, by its path. */
export async function generatedDocs(): Promise<Map<string, string>> {
  return new Map([
    ['docs/prometheus/dashboard.json', `${JSON.stringify(DASHBOARD, null, 2)}\n`],
    ['docs/reference/conflicts.md', conflictsPage()],
    ['docs/reference/errors.md', errorsPage()],
    ['docs/reference/metrics.md', metricsPage()],
    ['docs/reference/stack-files.md', stackKeysPage(stackFileForm)],
    ['docs/reference/unsupported-keys.md', unsupportedKeysPage(stackFileForm)],
    ['docs/internals/warnings.md', warningsPage()],
    ['docs/reference/stack.schema.json', `${JSON.stringify(jsonSchema(stackFileForm), null, 2)}\n`],
    ...(await commandPages()),
  ]);
}
