import { View } from '../ui/layout.js';

export const NetworkView = ({ name }: { name: string }) => <View title={name} />;
