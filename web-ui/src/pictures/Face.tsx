// The picture of a person or a channel. It lies over the initials or the icon, and is seen once it has come.
import { FileImage } from "../files/access/FileImage";
import { targetOf } from "./calls";

export function Face({ id, picture }: { id: string; picture: string }) {
  return (
    <FileImage
      className="hf-face"
      alt=""
      decoding="async"
      draggable={false}
      target={targetOf(id, picture)}
      onLoad={({ currentTarget }) => {
        currentTarget.dataset.here = "";
      }}
    />
  );
}
