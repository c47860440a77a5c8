/**
 * The schemas of the Compose keys `include` and `extends`. stackfiles/combine/tree.ts and stackfiles/combine/extends.ts
 * resolve and remove these keys before the rest of a file is read. A `form` describes the accepted syntax. `text` and
 * `textOrList` are the parsers of values, and the sentences beside them go into the documentation.
 */
import { either, listOf, scalar, type FieldForm } from './form.js';
import { field, record, required, text, textOrList } from './read.js';

export const includeKeys = record({
  path: required(textOrList, 'The file to include. Later files of a list override earlier ones.'),
  project_directory: field(text, 'The folder where its relative paths start. Default: the folder of the file.'),
  env_file: field(textOrList, 'Files with values for its variables. Default: `.env` in that folder.'),
});

export const includeField: FieldForm = {
  form: listOf(either(scalar('path'), includeKeys.form)),
  description: 'Other stack files whose services, networks, volumes, secrets and configs become part of this stack.',
};

export const extendsKeys = record({
  service: required(text, 'The service to start from.'),
  file: field(text, 'The file that defines it. Default: this file.'),
});

export const extendsField: FieldForm = {
  form: either(scalar('name'), extendsKeys.form),
  description: 'Another service whose keys this one inherits and may override.',
};
