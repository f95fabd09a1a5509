package filestore

import (
	"cmp"
	"mime"
	"slices"

	"muster/clients/wire"
	"muster/internal/displaytext"
)

// cacheControl lets a browser keep a download for as long as its URL can be valid.
const cacheControl = "private, max-age=600"

// inlineTypes are the raster images. They cannot run scripts, unlike SVG, HTML or PDF.
var inlineTypes = []string{"image/avif", "image/bmp", "image/gif", "image/jpeg", "image/png", "image/webp"}

// playableTypes are the formats that a page can play in an audio or video element.
var playableTypes = []string{
	"audio/aac", "audio/flac", "audio/mp4", "audio/mpeg", "audio/ogg", "audio/wav", "audio/webm",
	"video/mp4", "video/ogg", "video/quicktime", "video/webm",
}

// servedType returns the Content-Type for a file that its sender has declared as some type. Other types are hidden, so
// that no page can load a user's file as a script, a style sheet or a document.
func servedType(declared string) string {
	base, _, _ := mime.ParseMediaType(declared)
	if slices.Contains(inlineTypes, base) || slices.Contains(playableTypes, base) {
		return base
	}
	return "application/octet-stream"
}

// disposition returns the Content-Disposition of a file.
func disposition(f *wire.Attachment) string {
	how := "attachment"
	if slices.Contains(inlineTypes, servedType(f.Type)) {
		how = "inline"
	}
	return mime.FormatMediaType(how, map[string]string{"filename": cmp.Or(displaytext.Clean(f.Name), "file")})
}
