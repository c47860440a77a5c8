/**
 * The lists of `Control`. Each has a unary method, whose answer must fit into one message, and a method that streams
 * the same answer in slices. Clients use the stream, and the unary method if the server is too old to know it.
 */
export const LISTS = {
  ListNodes: { stream: 'StreamNodes', field: 'nodes' },
  ListServices: { stream: 'StreamServices', field: 'services' },
  ListTasks: { stream: 'StreamTasks', field: 'tasks' },
  ListSecrets: { stream: 'StreamSecrets', field: 'secrets' },
  ListConfigs: { stream: 'StreamConfigs', field: 'configs' },
  ListNetworks: { stream: 'StreamNetworks', field: 'networks' },
} as const;

export type ListMethod = keyof typeof LISTS;
/** The field of a method's answer that has the items. */
export type FieldOf<Method extends ListMethod> = (typeof LISTS)[Method]['field'];
/** An answer, or a slice of one. */
export type Slice<Method extends ListMethod, Item extends object = object> = Record<FieldOf<Method>, Item[]>;

export const isListMethod = (method: PropertyKey): method is ListMethod => Object.hasOwn(LISTS, method);
