/** Tells an imported env file that is unchanged from an edited one, after a variable has got another value. Pure. */
import { createHash } from 'node:crypto';
import type { StoredVariable } from '../../proto/gen/swarm/v1/StoredVariable.js';

/** As `StoredVariable.import_digest`: the imported value was sealed, so nothing of it is kept. */
export const SEALED_IMPORT = 'sealed';

export const digestValue = (value: string | Buffer): string => createHash('sha256').update(value).digest('hex');

/** Whether `value` may be the imported one that the present value has replaced. */
export const mayBeImportedValue = ({ import_digest }: StoredVariable, value: string): boolean =>
  import_digest === SEALED_IMPORT || import_digest === digestValue(value);
