import { View } from '../ui/layout.js';

export const NodeView = ({ name }: { name: string }) => <View title={name} />;
