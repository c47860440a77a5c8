import { toApiJson, toTemplateValue } from '../../proto/api-json.js';
import { parseTemplate } from './template.js';

/** Returns the output of `inspect`: a JSON array of all objects, or a template filled in for each. */
export function renderInspect(objects: readonly object[], format: string): string {
  const isJson = format === '' || format === 'json';
  return renderApiObjects(
    objects.map((object) => (isJson ? (toApiJson(object) as object) : toTemplateValue(object))),
    format,
  );
}

/** Like `renderInspect`, for objects that already have the form of the Engine API. */
export function renderApiObjects(objects: readonly object[], format: string): string {
  if (format === '') return `${JSON.stringify(objects, null, 4)}\n`;
  if (format === 'json') return `${JSON.stringify(objects)}\n`;
  return objects
    .map(parseTemplate(format))
    .map((text) => `${text}\n`)
    .join('');
}
