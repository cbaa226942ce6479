package failure

import (
	"fmt"
	"path/filepath"
	"strings"
)

// List has a line for each file. Many plain files of one folder share a line.
func List(files []Entry) string {
	const most = 20
	var b strings.Builder
	for i := 0; i < len(files); i++ {
		f, n := files[i], 1
		for i+n < len(files) && filepath.Dir(files[i+n].Name) == filepath.Dir(f.Name) && files[i+n].Remark == f.Remark {
			n++
		}
		if n > most {
			for _, next := range files[i+1 : i+n] {
				f.Size += next.Size
			}
			f.Name, i = fmt.Sprintf("%s/ (%d files)", filepath.Dir(f.Name), n), i+n-1
		}
		size := Size(f.Size)
		if f.Size == 0 { // a link, or a folder of packages
			size = ""
		}
		b.WriteString(strings.TrimRight(fmt.Sprintf("  %-28s %7s  %s", f.Name, size, f.Remark), " ") + "\n")
	}
	return b.String()
}

func Size(bytes int) string {
	if bytes >= 1e6 {
		return fmt.Sprintf("%.1f MB", float64(bytes)/1e6)
	}
	return fmt.Sprintf("%d kB", (bytes+999)/1000)
}
