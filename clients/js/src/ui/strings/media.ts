export const media = {
  previousPicture: "Previous picture",
  nextPicture: "Next picture",
  zoomIn: "Zoom in",
  zoomOut: "Zoom out",
  openFile: "Open the file",
};
