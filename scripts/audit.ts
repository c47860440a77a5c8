/** `npm run audit`: lists the security advisories for the packages in the bundle, and exits with 1 if there are any. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { getErrorMessage } from '../lib/errors.js';
import { fetchAdvisories } from './bundle-audit.js';
import { ROOT } from './tidy/project.js';

const folders = readFileSync(join(ROOT, 'dist/bundled-packages.txt'), 'utf8').trim().split('\n');
try {
  const advisories = await fetchAdvisories(ROOT, folders);
  for (const line of advisories) console.log(line);
  console.log(`${advisories.length} advisories for the ${folders.length} packages in the bundle`);
  if (advisories.length > 0) process.exitCode = 1;
} catch (error) {
  console.error(getErrorMessage(error));
  process.exitCode = 2;
}
